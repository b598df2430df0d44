package io.takhin.daemon.cluster.node;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.file.OfflineLog;
import io.takhin.raft.file.RaftFiles;
import io.takhin.raft.file.RaftGroupSeed;
import io.takhin.raft.file.RaftLogRecovery;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The Raft groups in a node's directory. After the first start all of them must exist. */
public record RaftGroupDirectories(RaftOptions options, RaftGroupIds ids) implements RaftGroupStore {

    @Override
    public void create() throws IOException {
        var voters = options.initialVoters().entrySet().stream()
                .map(voter -> new RaftMember(voter.getKey(), voter.getValue()))
                .toList();
        Files.createDirectories(directory());
        if (!isFormed()) {
            for (var id : ids.all().toList()) {
                RaftGroupSeed.create(directory(), directory().resolve("first"), id, logId(id), voters);
            }
        }
    }

    @Override
    public void create(int number, List<NodeAddress> initialVoters) throws IOException {
        delete(number);
        var voters = initialVoters.stream()
                .map(voter -> new RaftMember(voter.id(), voter.raft()))
                .toList();
        var id = ids.data(number);
        // The next removal of this replica moves its log to this path, so the path must be free.
        DurableFiles.deleteTree(options.server().removedLogs().resolve(id.toString()));
        RaftGroupSeed.create(directory(), directory().resolve("first"), id, logId(id), voters);
    }

    @Override
    public void delete(int number) throws IOException {
        var id = ids.data(number).toString();
        DurableFiles.deleteTree(directory().resolve(id));

        DurableFiles.deleteTree(snapshotDirectory(RaftGroupIds.dataName(number)));
    }

    @Override
    public void deleteRemoved() throws IOException {
        if (Files.isDirectory(options.server().removedLogs())) {
            try (var logs = Files.newDirectoryStream(options.server().removedLogs())) {
                for (var log : logs) {
                    DurableFiles.deleteTree(log);
                }
            }
        }
    }

    @Override
    public void check(Set<UUID> opened) throws IOException {
        for (var id : ids.all().filter(id -> !opened.contains(id)).toList()) {
            var directory = directory().resolve(id.toString());
            if (Files.exists(directory)) {
                throw new IOException("the Raft log of group " + ids.name(id) + " in " + directory
                        + " can't be opened; the daemon's log has the reason");
            }
            throw missing(id);
        }
    }

    private TakhinException missing(UUID id) {
        var directory = directory().resolve(id.toString());
        return TakhinException.of(
                        ErrorCode.REFUSED,
                        "the Raft log of group " + ids.name(id) + " is missing in " + directory
                                + ": entries that this node acknowledged may be lost, so it must not vote")
                .withHint("put " + directory + " back; if it is lost: " + NodeFiles.nextStep(options.directory()));
    }

    @Override
    public Optional<String> recover(UUID group, Optional<Snapshot> snapshot) throws IOException {
        if (!Files.exists(directory().resolve(group.toString()))) {
            if (isFormed()) {
                // This must fail before the partition logs are opened, because opening drops their records after the
                // snapshot.
                throw missing(group);
            }
            return Optional.empty();
        }
        var snapshots = snapshotDirectory(ids.name(group));
        return RaftLogRecovery.run(
                RaftFiles.log(directory(), group),
                logId(group),
                snapshot.map(Snapshot::at).orElse(LogPosition.START),
                snapshots,
                NodeFiles.isOnlyNode(options.directory()));
    }

    @Override
    public boolean mayHaveLastCopy(UUID group) throws IOException {
        return RaftLogRecovery.isDamagedAlone(
                RaftFiles.log(directory(), group),
                InstantSource.system().instant().minus(Duration.ofDays(1)));
    }

    @Override
    public void markFormed() throws IOException {
        var identity = NodeIdentity.of(options.directory());
        if (identity.isPresent() && !identity.get().isFormed()) {
            identity.get().at(NodeIdentity.Stage.FORMED).write(options.directory());
        }
    }

    @Override
    public void switchTo(RaftGroupIds next, PendingRecovery recovery, List<ByteBuffer> commands) throws IOException {
        for (var id : ids.all().toList()) {
            var from = directory().resolve(id.toString());
            var nextId = id.equals(ids.metadata()) ? next.metadata() : next.data(ids.number(id));
            if (Files.exists(from)) {
                Files.move(from, directory().resolve(nextId.toString()));
            }
        }
        DurableFiles.syncDirectory(directory());
        var members = recovery.members();
        var log = directory().resolve(next.metadata().toString());
        if (members == null) {
            OfflineLog.forgetCommitted(log, logId(ids.metadata()));
        } else {
            keepCopy(
                    log,
                    options.directory()
                            .resolve(PendingRecovery.COPY_PREFIX
                                    + recovery.epoch().number()));
            var snapshot = snapshots(ids.metadata()).newest().map(Snapshot::at).orElse(LogPosition.START);
            OfflineLog.read(log, logId(ids.metadata()), snapshot).force(members.configuration(), commands);
        }
    }

    /**
     * Keeps a copy of a Raft log. A damaged log is truncated before it is continued, and the entries after the damage
     * may exist nowhere else.
     */
    private static void keepCopy(Path log, Path copy) throws IOException {
        if (Files.exists(copy)) {
            return;
        }
        var part = copy.resolveSibling(copy.getFileName() + ".part");
        DurableFiles.deleteTree(part);
        DurableFiles.createDirectories(part);
        try (var files = Files.newDirectoryStream(log.resolve("current"), Files::isRegularFile)) {
            for (var file : files) {
                DurableFiles.syncFile(Files.copy(file, part.resolve(file.getFileName())));
            }
        }
        DurableFiles.syncDirectory(part);
        Files.move(part, copy);
        DurableFiles.syncParent(copy);
    }

    @Override
    public SnapshotStore snapshots(UUID group) {
        return ids.snapshots(options.directory(), ids.name(group));
    }

    private int logId(UUID group) {
        return ids.logId(group, options.nodeId());
    }

    private Path snapshotDirectory(String group) {
        return options.directory().resolve("snapshots").resolve(group);
    }

    private boolean isFormed() throws IOException {
        return NodeIdentity.of(options.directory())
                .filter(NodeIdentity::isFormed)
                .isPresent();
    }

    private Path directory() {
        return NodeVolumes.raft(options.directory());
    }
}
