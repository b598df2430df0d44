package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.AdminError;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Damages the files and directories outside {@code logs} of node 3. Each round starts from the same killed cluster,
 * with nodes 2 and 3 first, and follows the advice until the cluster is healthy. {@code -Dtakhin.rounds} is a regular
 * expression that selects rounds by their line in the output.
 */
final class NodeFileMatrix {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("takhin.rounds", ""));
    private static final List<String> GROUPS = List.of("metadata", "data-0");
    private static final List<FileFault> FAULTS =
            List.of(FileFault.DELETED, FileFault.EMPTIED, FileFault.CUT, FileFault.FLIPPED, FileFault.OUTDATED);

    private final EmbeddedCluster cluster;
    private final AcknowledgedWrites writes;
    private final AdvisedSteps steps;
    private final boolean lagging;
    private final Map<String, String> groupsById = new HashMap<>();

    /** The path is relative to the data directory; the name is the path with the names of Raft groups for their ids. */
    private record Damage(FileFault fault, Path path, String name) {

        /** Only then may the node need an operator. */
        boolean includesVote() {
            return name.matches("raft(/[^/]+(/current)?)?");
        }

        /** Damages with different owners are independent, and share a round. */
        String owner() {
            return GROUPS.stream()
                    .filter(group -> (name + "/").contains("/" + group + "/"))
                    .findFirst()
                    .orElse(name.startsWith("tls") ? "tls" : "node");
        }

        @Override
        public String toString() {
            return fault + " " + name;
        }
    }

    /**
     * Leaves purged Raft logs with closed segments, and two earlier versions of node 3's files.
     *
     * @param lagging whether node 2 misses the last write
     */
    NodeFileMatrix(EmbeddedCluster cluster, boolean lagging) throws Exception {
        this.cluster = cluster;
        this.writes = new AcknowledgedWrites(cluster);
        this.steps = new AdvisedSteps(cluster);
        this.lagging = lagging;
        cluster.formWithKey();
        // A node writes this file only when its data groups change.
        HostedDataGroups.in(cluster.data(3), 1).left(9);
        cluster.lead(2);
        writes.write(0);
        cluster.snapshot();
        cluster.save("early", 3);
        cluster.lead(3);
        writes.write(1);
        writes.awaitCommitted();
        cluster.snapshot();
        writes.write(2);
        cluster.lead(1);
        writes.write(3);
        writes.awaitCommitted();
        cluster.save("recent", 3);
        if (lagging) {
            cluster.kill(2);
        }
        writes.write(4);
        writes.awaitCommitted();
        cluster.save("intact", cluster.ids());
        cluster.stop(cluster.ids());
        GROUPS.forEach(group -> groupsById.put(
                cluster.raftLog(3, group).getParent().getFileName().toString(), group));
    }

    /** Every fault in every file and directory. */
    void checkAll() throws IOException {
        check(damagesByPath().stream().flatMap(List::stream).toList());
    }

    /** One fault in every file and directory; the faults take turns. */
    void checkEachFileOnce() throws IOException {
        var damages = new ArrayList<Damage>();
        damagesByPath().forEach(each -> damages.add(each.get(Math.floorMod(SEED + damages.size(), each.size()))));
        assertEquals(Set.copyOf(FAULTS), damages.stream().map(Damage::fault).collect(Collectors.toSet()));
        check(damages);
    }

    private List<List<Damage>> damagesByPath() throws IOException {
        var root = cluster.saved("intact", 3);
        try (var all = Files.walk(root)) {
            var paths = all.skip(1)
                    .map(root::relativize)
                    .filter(path -> !path.startsWith("logs"))
                    .sorted(Comparator.comparing(this::name))
                    .toList();
            assertTrue(
                    paths.containsAll(List.of(Path.of("tls/identity.json"), Path.of("groups.json"))), paths::toString);
            for (var group : GROUPS) {
                var closed = paths.stream()
                        .map(this::name)
                        .filter(name -> name.matches("raft/" + group + "/current/log_\\d+-\\d+"))
                        .toList();
                assertFalse(
                        closed.isEmpty() || closed.getFirst().contains("log_0-"),
                        () -> "no purged log with closed segments: " + paths);
            }
            return paths.stream()
                    .map(path -> FAULTS.stream()
                            .filter(fault -> fault.appliesTo(root.resolve(path)))
                            .map(fault -> new Damage(fault, path, name(path)))
                            .toList())
                    .toList();
        }
    }

    private String name(Path path) {
        return Stream.of(path.toString().split("/"))
                .map(part -> groupsById.getOrDefault(part, part))
                .collect(Collectors.joining("/"));
    }

    private static List<List<Damage>> rounds(List<Damage> damages) {
        var shared = new ArrayList<List<Damage>>();
        var single = new ArrayList<List<Damage>>();
        var counts = new HashMap<String, Integer>();
        for (var damage : damages) {
            if (damage.includesVote() || damage.name.matches("snapshots|tls")) {
                single.add(List.of(damage));
            } else {
                int count = counts.merge(damage.owner(), 1, Integer::sum);
                if (count > shared.size()) {
                    shared.add(new ArrayList<>());
                }
                shared.get(count - 1).add(damage);
            }
        }
        return Stream.concat(shared.stream(), single.stream()).toList();
    }

    private void check(List<Damage> damages) {
        var failures = new ArrayList<String>();
        int number = 0;
        int selected = 0;
        for (var round : rounds(damages)) {
            var what = "seed " + SEED + (lagging ? ", lagging" : ", up to date") + ", round " + ++number + ": " + round;
            if (SELECTED.matcher(what).find()) {
                System.err.println(what);
                selected++;
                try {
                    run(round, new Random(new SplittableRandom(SEED).nextLong() * number));
                } catch (Exception | AssertionError e) {
                    System.err.println("failed: " + what + ": " + e);
                    failures.add(what + ": " + e);
                }
                cluster.stop(cluster.ids());
            }
        }
        assertEquals("", String.join("\n", failures));
        assertTrue(selected > 0, () -> "no round matches " + SELECTED);
    }

    private void run(List<Damage> round, Random random) throws Exception {
        // Given
        cluster.restore("intact", cluster.ids());
        for (var damage : round) {
            var path = cluster.data(3).resolve(damage.path);
            damage.fault.apply(path, path, older(damage.path), random);
        }

        // When
        cluster.start(2, 3);
        cluster.await(
                "nodes 2 and 3 elect leaders or wait", () -> cluster.refusal(3).isPresent() || haveDecided());
        cluster.start(1);
        followAdvice(round.getFirst());

        // Then
        writes.write(5);
        writes.assertPresent(0, 1, 2, 3, 4, 5);
        cluster.assertNoStackTrace();
        for (var damage : round) {
            var file = cluster.data(3).resolve(damage.path.toString().replace(StateFile.COPY_SUFFIX, ""));
            if (damage.name.matches("(tls.|groups).*")) {
                assertEquals(-1, Files.mismatch(file, Path.of(file + StateFile.COPY_SUFFIX)), damage::toString);
            }
        }
    }

    private boolean haveDecided() {
        var waiting = cluster.problems(2, "raft-log-incomplete");
        return cluster.leaders(2).stream()
                .allMatch(group -> group.leader() != null || waiting.contains(group.group() + " waits for node 1"));
    }

    private void followAdvice(Damage damage) throws IOException {
        cluster.await("health or advice", () -> {
            steps.acknowledge();
            return cluster.refusal(3).isPresent()
                    || !cluster.problems(1, "raft-log-diverged").isEmpty()
                    || cluster.isHealthy();
        });
        var refusal = cluster.refusal(3).map(AdminError::toString).orElse("");
        var diverged = cluster.problems(1, "raft-log-diverged");
        if (!refusal.isEmpty()) {
            assertTrue(damage.includesVote(), refusal);
            assertTrue(refusal.contains(cluster.data(3).resolve(damage.path).toString()), refusal);
            assertTrue(refusal.contains("takhin node reset --force --data-dir " + cluster.data(3)), refusal);
            steps.reset(3);
        } else if (!diverged.isEmpty()) {
            // No node can detect that all files of its Raft log were rolled back together.
            assertTrue(lagging && damage.includesVote() && damage.fault == FileFault.OUTDATED, diverged);
            assertTrue(diverged.contains("takhin recover on this one"), diverged);
            steps.recoverAlone(1);
        }
        steps.acknowledgeUntilHealthy();
    }

    /** The version before the last write, which is hardest to notice, or an earlier one if that is the same. */
    private Path older(Path path) throws IOException {
        var now = cluster.saved("intact", 3);
        var recent = cluster.saved("recent", 3);
        try (var files = Files.walk(now.resolve(path))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var before = recent.resolve(now.relativize(file));
                if (!Files.exists(before) || Files.mismatch(file, before) >= 0) {
                    return recent.resolve(path);
                }
            }
        }
        return cluster.saved("early", 3).resolve(path);
    }
}
