package io.takhin.daemon.app.health;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.error.FileErrors;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ProbeCheck;
import io.takhin.daemon.port.ProbeException;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;

/** The checks of the client probe that write and read. None of them changes a topic. Used by one thread. */
public final class StorageChecks {

    private static final int READ_BYTES = 4096;
    private static final ProbeCheck.Blocked STALLED =
            new ProbeCheck.Blocked(Duration.ofSeconds(15), Problem.STORAGE_STALLED);

    private final Backend backend;
    private final Path data;

    /** Counts the runs that have passed, so that each run reads different partitions. */
    private int round;

    private boolean started;

    /** Checks a backend with the data directory {@code data}. */
    public StorageChecks(Backend backend, Path data) {
        this.backend = backend;
        this.data = data;
    }

    public List<ProbeCheck> all() {
        return List.of(
                new ProbeCheck("disk", Problem.PROBE_FAILED, this::disk, STALLED),
                new ProbeCheck("write", this::write),
                new ProbeCheck("read", this::read));
    }

    /** Creates and syncs a file on each file system of the node, as a new segment does. */
    private void disk() throws ProbeException {
        sync(data.resolve("logs"));
        if (Files.isSymbolicLink(NodeVolumes.raft(data))) {
            sync(NodeVolumes.raft(data));
        }
    }

    private static void sync(Path directory) throws ProbeException {
        try (var file = FileChannel.open(
                directory.resolve(".probe"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            file.write(ByteBuffer.allocate(1));
            file.force(false);
        } catch (IOException e) {
            throw ProbeException.suspected("can't write a file in " + directory + ": " + FileErrors.reason(e), e);
        }
    }

    /**
     * Takes an entry through the Raft log, the followers and the state machine of each data group that this node leads.
     */
    private void write() throws ProbeException, InterruptedException {
        if (!started) {
            // The first run is skipped: it follows the start, in which each leader has committed the first entry of its
            // term.
            started = true;
            return;
        }
        for (var commit : backend.commitEmptyEntries(ProbeCheck.TIMEOUT).entrySet()) {
            var _ = ProbeCheck.done("a write to Raft group " + commit.getKey(), commit.getValue());
        }
    }

    /** Reads the end of one partition of each data group that this node leads. A failed one is read again next time. */
    private void read() throws ProbeException, InterruptedException {
        var byGroup = new TreeMap<Integer, List<TopicState>>();
        for (var topic : backend.metadata().topicsByName()) {
            new HashSet<>(topic.groups())
                    .forEach(group -> byGroup.computeIfAbsent(group, _ -> new ArrayList<>())
                            .add(topic));
        }
        for (var group : byGroup.entrySet()) {
            var topics = group.getValue();
            var topic = topics.get(Math.floorMod(round, topics.size()));
            var partitions = topic.partitions()
                    .filter(id -> topic.groups().get(id.partition()).equals(group.getKey()))
                    .toList();
            var id = partitions.get(Math.floorMod(round / topics.size(), partitions.size()));
            if (backend.leader(id) instanceof Outcome.Done<PartitionLeader>(var leader) && leader.here()) {
                read(id, "a read of " + topic.name() + "-" + id.partition());
            }
        }
        round++;
    }

    private void read(PartitionId id, String step) throws ProbeException, InterruptedException {
        long start = ProbeCheck.done(step, backend.offsetAt(id, new OffsetQuery.Earliest()))
                .offset();
        long end = ProbeCheck.done(step, backend.offsetAt(id, new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED)))
                .offset();
        var request = new ReadRequest(Math.max(start, end - 1), READ_BYTES, false, Isolation.READ_UNCOMMITTED);
        var _ = ProbeCheck.done(step, backend.read(id, request));
    }
}
