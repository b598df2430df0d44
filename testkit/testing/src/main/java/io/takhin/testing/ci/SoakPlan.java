package io.takhin.testing.ci;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The steps of a soak run.
 *
 * @param once the tests that CI omits
 * @param seeded the tests that are repeated in turn, each time with a new seed
 */
record SoakPlan(List<TestRun> once, List<TestRun> seeded) {

    /** Tests of CI with the cases that it omits. */
    private static final List<TestRun> ALL_CASES = List.of(
            run("FaultPointIT", "points=all"),
            run("ManyPartitionsIT#createsThousands*", "topics=10000"),
            run("LongLifeIT", "rounds=45"),
            run("MixedReleasesIT", "orders=all"),
            run("RecoverPartitionIT#plansAndRecoversMany*", "partitions=1000"),
            run("ClusterTlsIT#clientsSeeNoError*", "securing=all"),
            run("CompatibilityIT", "compatibility=full"));

    /** Each takes minutes at most, so that a run ends soon after its time and a failure is quick to repeat. */
    private static final List<TestRun> SEEDED = List.of(
            run("ClusterFaultsIT#keeps*"),
            simulation("ReplicaSimulationTest#replicasStayEqual*", "seeds=100"),
            simulation("ComparisonSimulationTest#namesTheReplicasOf*", "seeds=2000"),
            run("DiskFaultsIT#eachNodeReturns*", "faults=12"),
            run("ClusterFaultsIT#keeps*", "large=true"),
            simulation("StoreSimulationTest#logsEqualTheirModel*", "seeds=10000"),
            simulation("StoreSimulationTest#manyLogs*", "seeds=2000"),
            run("LostEntriesTest#keepsWhat*", "seeds=500"),
            simulation("PlacementSimulationTest#clustersLoseNothing*", "seeds=20"),
            simulation("OutdatedMetadataTest#allPartitions*", "seeds=5"),
            simulation("RepeatedRecoveriesTest", "seeds=10"),
            simulation("TwoOperatorsTest#commandsReport*", "seeds=60"),
            simulation("TwoOperatorsTest#noDataGroup*", "seeds=100"),
            simulation("HandshakeHistoriesTest", "seeds=200"),
            simulation("LaggingHandoversTest#noStart*", "seeds=10"),
            simulation("ForgottenHandoversTest", "seeds=30"),
            simulation("NewTopicsTest", "seeds=50"),
            simulation("LastCopiesTest", "seeds=20"),
            simulation("LogOwnershipTest", "seeds=5000"),
            simulation("WrongClocksTest", "seeds=10"),
            run("ClusterFaultsIT#loses*", "duration=PT3M"),
            run("GrowAndShrinkIT"),
            simulation("BackupSimulationTest#everyRestorePoint*", "seeds=50"),
            simulation("RecoveredBackupTest#namesExactly*", "seeds=200"),
            run("ExactlyOnceIT", "faults=4", "linger=20"),
            simulation("ShareSimulationTest#*InRandomHistories", "seeds=500"),
            run("DeadLetterHistoriesIT", "seeds=300"),
            run("CrashIT", "faults=10"),
            run("MovingNodesIT"),
            run("VerificationIT#reportsNothingWhileRecords*", "appends=200"),
            run("HandoverCommandsIT", "rounds=6"),
            run("OvertakenReadersIT#eachOffset*"),
            simulation("ApplyFuzzTest", "fuzz.entries=20000"),
            run("ShareGroupFaultsIT#*OverCrashesAndTransfers", "linger=20"),
            simulation("RequestParserFuzzTest", "fuzz=200000"),
            run("DirectBackendCrashIT", "crash.rounds=10"),
            run("BackupRestoreIT#restoresWhatWasAcknowledged*", "nodes=3", "restores=1", "pause=100"),
            run("ClusterFaultsIT#keeps*", "faults=6", "kinds=FULL_DISK,KILL_LEADER"),
            run("ClusterFaultsIT#keeps*", "mixed=true"),
            run("ClusterFaultsIT#loses*", "mixed=true", "duration=PT3M"),
            run("ExactlyOnceIT", "mixed=true", "faults=4", "linger=20"),
            run("ShareGroupFaultsIT#*OverCrashesAndTransfers", "mixed=true", "linger=20"));

    private static final Pattern TAG = Pattern.compile("@Tag\\(\"soak\"\\)");

    /** The plan for this clone. */
    static SoakPlan ofClone() throws IOException {
        return new SoakPlan(Stream.concat(tagged().stream(), ALL_CASES.stream()).toList(), SEEDED);
    }

    /** A step for each class whose source has the tag {@code soak}. */
    static List<TestRun> tagged() throws IOException {
        var once = new ArrayList<TestRun>();
        for (var module : Clone.modules()) {
            for (var source : testSources(module)) {
                if (TAG.matcher(Files.readString(source)).find()) {
                    var name = source.getFileName().toString().replace(".java", "");
                    once.add(new TestRun(relative(module), name, List.of("-Dgroups=soak")));
                }
            }
        }
        once.sort(Comparator.comparing(TestRun::test));
        return once;
    }

    static List<Path> testSources(Path module) {
        return Clone.sources(module.resolve("src/test/java"));
    }

    /** The steps in whose test name a pattern occurs. */
    SoakPlan matching(Pattern names) {
        return new SoakPlan(
                once.stream().filter(run -> names.matcher(run.test()).find()).toList(),
                seeded.stream().filter(run -> names.matcher(run.test()).find()).toList());
    }

    /** The same steps with a further argument for Maven. */
    SoakPlan with(String option) {
        return new SoakPlan(
                once.stream().map(run -> run.with(option)).toList(),
                seeded.stream().map(run -> run.with(option)).toList());
    }

    private static TestRun simulation(String test, String property) {
        return run(test, property).with("-Dit.jit=-XX:TieredStopAtLevel=4");
    }

    private static TestRun run(String test, String... properties) {
        var file = test.replaceFirst("#.*", "") + ".java";
        var module = Clone.modules().stream()
                .filter(each -> testSources(each).stream().anyMatch(source -> source.endsWith(file)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no module has " + file));
        return new TestRun(
                relative(module),
                test,
                Stream.of(properties).map(property -> "-Dtakhin." + property).toList());
    }

    private static String relative(Path module) {
        return Clone.ROOT.relativize(module).toString();
    }
}
