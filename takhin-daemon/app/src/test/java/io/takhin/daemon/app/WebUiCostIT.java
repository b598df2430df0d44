package io.takhin.daemon.app;

import io.takhin.testing.Clone;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.browser.Chromium;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Measures the CPU time that open tabs cost the node which serves them, in a cluster without other load. */
@EnabledIf(value = "io.takhin.daemon.browser.Chromium#isInstalled", disabledReason = Chromium.MISSING)
@Tag("soak")
class WebUiCostIT {

    private static final int TABS = Integer.getInteger("takhin.tabs", 10);
    private static final int SECONDS = 60;
    private static final double PERCENT_MAX = 2;

    /** The virtual machine compiles what is used often, which takes more time than the tabs. */
    private static final int MINUTES_TO_COMPILE = 2;

    @TempDir
    private Path directory;

    @Test
    void tabsCostLittle() throws Exception {
        try (var cluster = new ClusterProcesses(directory, 3)) {
            // As packages run it, unlike the nodes of other tests.
            cluster.set(
                    "JDK_JAVA_OPTIONS",
                    "@" + Clone.file("packaging/jvm/serve.jvm") + " @"
                            + Clone.file("packaging/jvm/few-cores.jvm"));
            cluster.set("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4");
            cluster.startVoters(1, 2, 3);
            try (var _ = new WebUiSamples(cluster.kafka(1))) {
                double with;
                try (var browser = Chromium.start(directory.resolve("chromium"))) {
                    // Given
                    var views = WebUiIT.views();
                    for (int i = 0; i < TABS; i++) {
                        var view = views.get(i % views.size());
                        var tab = browser.open();
                        tab.open("http://" + cluster.admin(1) + "/" + view.path());
                        tab.await("document.querySelector('[data-test=" + view.rows() + "]')");
                    }
                    for (int i = 0; i < MINUTES_TO_COMPILE; i++) {
                        percent(cluster.pid(1));
                    }

                    // When
                    with = percent(cluster.pid(1));
                }
                double without = percent(cluster.pid(1));

                // Then
                System.out.printf("node 1 used %.1f %% of a core with %d tabs, %.1f %% without%n", with, TABS, without);
                assertTrue(with - without < PERCENT_MAX, "tabs used " + (with - without) + " % of a core");
            }
        }
    }

    /** The CPU time that a process uses for a while, in percent of a core. */
    private static double percent(long pid) {
        var process = ProcessHandle.of(pid).orElseThrow();
        long fromNs = System.nanoTime();
        long usedNs = process.info().totalCpuDuration().orElseThrow().toNanos();
        long untilNs = fromNs + TimeUnit.SECONDS.toNanos(SECONDS);
        while (System.nanoTime() - untilNs < 0) {
            LockSupport.parkNanos(untilNs - System.nanoTime());
        }
        usedNs = process.info().totalCpuDuration().orElseThrow().toNanos() - usedNs;
        return 100.0 * usedNs / (System.nanoTime() - fromNs);
    }
}
