package io.takhin.daemon.cluster;

import io.takhin.daemon.PathBenchmark;
import io.takhin.raft.group.RaftSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.kafka.common.utils.Utils;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Appending entries to Ratis's log and syncing them, with the settings of a node. */
public class RaftLogBenchmark extends PathBenchmark {

    private static final String OPEN = "log_inprogress_";
    private static final long SEGMENT_BYTES = RaftOptions.Tuning.DEFAULT.segmentBytes();

    /** The size of an entry's data. */
    @Param({"1024", "262144"})
    public int entryBytes;

    /** The number of entries per fsync. */
    @Param({"1", "8"})
    public int together;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(RaftSettings.ENTRY_BYTES_MAX + (1 << 20));
    private Path directory;
    private SegmentedRaftLogOutputStream log;
    private ByteString data;
    private final Queue<Path> full = new ArrayDeque<>();
    private long first;
    private long index = 1;
    private long written;

    @Setup
    public void open() throws IOException {
        // Ratis stores a group's files in such a directory.
        directory = Files.createDirectories(
                Files.createTempDirectory("takhin-raft-log").resolve("current"));
        data = ByteString.copyFrom(new byte[entryBytes]);
        begin();
    }

    @TearDown
    public void close() throws IOException {
        log.close();
        Utils.delete(directory.getParent().toFile());
    }

    private void begin() throws IOException {
        first = index;
        log = new SegmentedRaftLogOutputStream(
                directory.resolve(OPEN + first).toFile(), false, SEGMENT_BYTES, 0, buffer);
        written = 0;
    }

    /** Starts the next file and purges the oldest one, as after a snapshot. */
    private void roll() throws IOException {
        log.close();
        var closed = directory.resolve("log_" + first + "-" + (index - 1));
        Files.move(directory.resolve(OPEN + first), closed);
        full.add(closed);
        begin();
        if (full.size() > 2) {
            Files.delete(full.remove());
        }
    }

    /** Appends entries and syncs them. */
    @Benchmark
    public void durable() throws IOException {
        if (written + (long) together * entryBytes > SEGMENT_BYTES) {
            roll();
        }
        for (int i = 0; i < together; i++) {
            var entry = LogEntryProto.newBuilder().setTerm(1).setIndex(index++);
            entry.getStateMachineLogEntryBuilder().setLogData(data);
            log.write(entry.build());
            written += entryBytes;
        }
        log.flush();
    }
}
