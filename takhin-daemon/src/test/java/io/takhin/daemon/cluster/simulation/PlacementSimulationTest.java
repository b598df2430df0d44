package io.takhin.daemon.cluster.simulation;

import static org.junit.jupiter.api.Assertions.*;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Clusters of real backends on virtual time, with a simulated network, disks and Raft. {@link Scenario} describes what
 * happens to them; {@link Clients}, {@link Operator}, {@link HealthObserver} and {@link Readers} check one invariant
 * each.
 *
 * <p>If the {@link Seeds} are a single one, the test prints what happens, with the logs of the nodes.
 */
@Tag("long")
class PlacementSimulationTest {

    private static final int CLUSTERS = 5;

    /** Longer than any cluster lives: its commands have deadlines, and its operator gives up. */
    private static final Duration WHOLE_LIFE = Duration.ofDays(1);

    @TempDir
    Path directory;

    private int runs;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void clustersLoseNothingReportTheTruthAndAreRepairedByTheirAdvice() {
        // Given
        var seeds = Seeds.byDefault(1, CLUSTERS);
        var counts = new TreeMap<String, Integer>();

        // When, Then
        seeds.forEach(seed -> simulate(seed, PlantedBug.NONE, WHOLE_LIFE, seeds.count() == 1)
                .counts()
                .forEach((what, count) -> counts.merge(what, count, Integer::sum)));
        System.out.println(seeds + ": " + counts);
    }

    @Test
    void aSeedDecidesEverything() {
        // Given
        var time = Duration.ofSeconds(15);
        var first = simulate(1, PlantedBug.NONE, time, false);

        // When
        var second = simulate(1, PlantedBug.NONE, time, false);

        // Then
        assertEquals(first.loop().fingerprint(), second.loop().fingerprint());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void findsAPlantedBug(PlantedBug bug) {
        // When
        var found = assertThrows(AssertionError.class, () -> {
            for (int seed = 1; seed <= CLUSTERS; seed++) {
                simulate(seed, bug, WHOLE_LIFE, false);
            }
        });

        // Then
        assertTrue(found.getMessage().contains(bug.symptom()), found::getMessage);
    }

    private SimulatedCluster simulate(long seed, PlantedBug bug, Duration timeMax, boolean verbose) {
        var loop = new EventLoop(seed, verbose);
        var cluster = new SimulatedCluster(loop, directory.resolve("run-" + runs++), bug);
        var logger = (Logger) LoggerFactory.getLogger("io.takhin");
        var level = logger.getLevel();
        var appender = new NodeLogs(loop);
        appender.start();
        logger.addAppender(appender);
        logger.setAdditive(false);
        logger.setLevel(verbose ? Level.INFO : Level.ERROR);
        try {
            new Scenario(cluster).run(timeMax);
            cluster.counts().put("virtual seconds", (int) (loop.nowMs() / 1000));
            return cluster;
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + cluster, e.getCause());
        } finally {
            logger.detachAppender(appender);
            logger.setAdditive(true);
            logger.setLevel(level);
        }
    }

    /**
     * Passes the logs of the nodes to the simulation, and fails it for the unchecked exceptions that nodes catch and
     * log.
     */
    private static final class NodeLogs extends UnsynchronizedAppenderBase<ILoggingEvent> {

        private final EventLoop loop;

        NodeLogs(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        protected void append(ILoggingEvent event) {
            var cause = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
            var text = event.getFormattedMessage() + " " + Objects.requireNonNullElse(event.getKeyValuePairs(), "")
                    + (cause == null ? "" : " " + cause);
            loop.note(text);
            if (event.getLevel() == Level.ERROR && cause instanceof RuntimeException) {
                loop.fail("a node has a bug: " + text, cause);
            }
        }
    }
}
