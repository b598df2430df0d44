package org.apache.ratis.server.storage;

import io.takhin.raft.RatisForms;
import io.takhin.raft.loss.RaftMeta;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorageDirectoryImpl.StorageState;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis's class of this name, which stores a replica's term, vote and configuration. Ratis 3.3.1 has no
 * checksums for them, does not sync their renames, and leaves a truncated file on a full disk. This class keeps them in
 * a {@link RaftMeta}. Thread-safe.
 */
@NullMarked
public final class RaftStorageImpl implements RaftStorage, RaftStorageMetadataFile {

    private static final Logger LOG = LoggerFactory.getLogger(RaftStorageImpl.class);

    private final RaftStorageDirectoryImpl directory;
    private volatile RaftMeta meta = RaftMeta.EMPTY;

    /** A configuration that could not be written yet. */
    private @Nullable LogEntryProto unwritten;

    RaftStorageImpl(File root, SizeInBytes freeSpaceMin, StartupOption unusedOption, CorruptionPolicy unusedPolicy) {
        this.directory = new RaftStorageDirectoryImpl(root, freeSpaceMin);
    }

    @Override
    public void initialize() throws IOException {
        try {
            var state = directory.analyzeStorage(true);
            if (state == StorageState.NOT_FORMATTED && directory.isCurrentEmpty()) {
                directory.clearDirectory();
                RaftMeta.EMPTY.write(current());
            } else if (state != StorageState.NORMAL) {
                throw new IOException("can't open " + directory.getRoot() + ": " + state);
            }
            meta = RaftMeta.read(current());
        } catch (IOException e) {
            directory.unlock();
            throw e;
        }
    }

    /** The state on disk. */
    public RaftMeta meta() {
        return meta;
    }

    /** Changes the state; durable on return. */
    public synchronized void change(UnaryOperator<RaftMeta> change) throws IOException {
        var next = change.apply(unwritten == null ? meta : meta.withConfiguration(unwritten));
        if (!next.equals(meta)) {
            next.write(current());
            meta = next;
        }
        unwritten = null;
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        var now = meta;
        return RaftStorageMetadata.valueOf(now.term(), RaftPeerId.valueOf(now.votedFor()));
    }

    @Override
    public void persist(RaftStorageMetadata vote) throws IOException {
        change(before -> before.withVote(vote.getTerm(), vote.getVotedFor().toString()));
    }

    /**
     * Stores a configuration, so that its entry can be purged. After a failure, the next change stores it, at the
     * latest the snapshot that allows the purge; Ratis would stop the group, also on a full disk. An earlier
     * configuration, from a replay or a repair, is ignored: with it, a replica whose log is incomplete could take
     * itself for the only voter.
     */
    public synchronized void writeRaftConfiguration(LogEntryProto entry) {
        // A configuration that comes with a snapshot has no term, so it gets the current leader's term.
        var dated =
                entry.getTerm() == 0 ? entry.toBuilder().setTerm(meta.term()).build() : entry;
        try {
            if (meta.configurationEntry()
                    .filter(stored -> RatisForms.position(stored).isAheadOf(RatisForms.position(dated)))
                    .isPresent()) {
                return;
            }
            unwritten = dated;
            change(UnaryOperator.identity());
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("directory", current()).setCause(e).log("Could not store a Raft configuration");
        }
    }

    /** The stored configuration, if any. */
    public @Nullable RaftConfiguration readRaftConfiguration() {
        return meta.configurationEntry().map(LogProtoUtils::toRaftConfiguration).orElse(null);
    }

    /**
     * None. Ratis would keep the initial members in {@code raft-meta.bootstrap}, and refuse others at a restart. Here
     * they are the first entry of the log, which a recovery can replace and which every release of takhin reads.
     */
    public @Nullable RaftConfiguration readBootstrapConfiguration() {
        return null;
    }

    /** Does nothing; see {@link #readBootstrapConfiguration}. */
    public void writeBootstrapConfiguration(RaftConfiguration unused) {}

    /** Does nothing; see {@link #readBootstrapConfiguration}. */
    public void deleteBootstrapConfiguration() {}

    private Path current() {
        return directory.getCurrentDir().toPath();
    }

    @Override
    public RaftStorageDirectoryImpl getStorageDir() {
        return directory;
    }

    @Override
    public RaftStorageMetadataFile getMetadataFile() {
        return this;
    }

    @Override
    public CorruptionPolicy getLogCorruptionPolicy() {
        return CorruptionPolicy.EXCEPTION;
    }

    @Override
    public void close() throws IOException {
        directory.unlock();
    }
}
