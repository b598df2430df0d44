package io.takhin.daemon.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.takhin.daemon.app.ServeMain;
import io.takhin.daemon.resilience.PreviousRelease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses between the previous release and this build for each start of a node. A seed decides, unless the choice would
 * leave a cluster with only one of them. Thread-safe.
 */
final class MixedBuilds {

    enum Build {
        PREVIOUS,
        CURRENT;

        /** A command that takes the flags of {@code takhin serve}. */
        List<String> serve() {
            if (this == CURRENT) {
                return NodeSetup.FAULTS.program().get();
            }
            var command = assertDoesNotThrow(PreviousRelease::serve);
            command.addAll(ServeMain.IMPLIED_FLAGS);
            return command;
        }
    }

    private final Random random;
    private final Map<Integer, Build> builds = new HashMap<>();

    MixedBuilds(long seed) {
        this.random = new Random(seed);
    }

    /** Initial voters run the previous release, so that the cluster has a feature level that both builds support. */
    synchronized Build found(int id) {
        builds.put(id, Build.PREVIOUS);
        return Build.PREVIOUS;
    }

    /** The build for a later start, in a cluster with these members. */
    synchronized Build next(int id, Set<Integer> members) {
        var others =
                members.stream().filter(other -> other != id).map(builds::get).collect(Collectors.toSet());
        boolean current = others.size() == 1 ? others.contains(Build.PREVIOUS) : random.nextBoolean();
        var build = current ? Build.CURRENT : Build.PREVIOUS;
        builds.put(id, build);
        System.out.println("node " + id + " starts, builds " + builds);
        return build;
    }
}
