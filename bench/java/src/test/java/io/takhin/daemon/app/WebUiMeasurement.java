package io.takhin.daemon.app;

import io.takhin.daemon.browser.Chromium;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.Clone;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the CPU time that open tabs cost the node which serves them, in a cluster without other load. The goal is
 * less than 2 % of a core for ten tabs. {@code -Dtakhin.tabs} is the number of tabs.
 */
public final class WebUiMeasurement {

    private static final int TABS = Integer.getInteger("takhin.tabs", 10);
    private static final int SECONDS = 60;

    /** The virtual machine compiles what is used often, which takes more time than the tabs. */
    private static final int MINUTES_TO_COMPILE = 2;

    private WebUiMeasurement() {}

    /** The argument is a directory for the data. */
    public static void main(String[] args) throws Exception {
        if (!Chromium.isInstalled()) {
            throw new IllegalStateException(Chromium.MISSING);
        }
        var directory = Path.of(args[0]);
        try (var cluster = new ProcessCluster(directory, 3)) {
            // The nodes run with the options of a package, unlike the nodes of tests.
            cluster.set(
                    "JDK_JAVA_OPTIONS",
                    "@" + Clone.file("packaging/jvm/serve.jvm") + " @" + Clone.file("packaging/jvm/few-cores.jvm"));
            cluster.set("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4");
            cluster.startVoters(1, 2, 3);
            try (var _ = new WebUiSamples(cluster.kafka(1))) {
                double with;
                try (var browser = Chromium.start(directory.resolve("chromium"))) {
                    openTabs(browser, cluster.admin(1));
                    for (int i = 0; i < MINUTES_TO_COMPILE; i++) {
                        percent(cluster.pid(1));
                    }
                    with = percent(cluster.pid(1));
                }
                double without = percent(cluster.pid(1));
                System.out.printf("node 1 used %.1f %% of a core with %d tabs, %.1f %% without%n", with, TABS, without);
            }
        }
    }

    private static void openTabs(Chromium browser, String admin) {
        var views = WebUiIT.views();
        for (int i = 0; i < TABS; i++) {
            var view = views.get(i % views.size());
            var tab = browser.open();
            tab.open("http://" + admin + "/" + view.path());
            tab.await("document.querySelector('[data-test=" + view.rows() + "]')");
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
