package org.apache.ratis.server.raftlog.segmented;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;

/** Creates log files and reads them as the server does at start-up. */
final class SegmentFixture {

    static final int HEADER_BYTES = SegmentedRaftLogFormat.getHeaderLength();

    /** Where a file is written. */
    enum Origin {
        NEW,
        /** Over a purged file. */
        REUSED
    }

    private SegmentFixture() {}

    /** Opens or creates the storage of a replica in an existing directory. */
    static RaftStorageImpl storage(Path directory) throws IOException {
        var storage = StorageImplUtils.newRaftStorage(
                directory.toFile(), SizeInBytes.valueOf("0"), StartupOption.RECOVER, CorruptionPolicy.EXCEPTION);
        storage.initialize();
        return storage;
    }

    /** A log without a server, with segments of 10 KB that can be purged at any time. */
    static SegmentedRaftLog.Builder log(RaftStorageImpl storage) {
        var properties = new RaftProperties();
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("10KB"));
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        return SegmentedRaftLog.newBuilder()
                .setMemberId(RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.valueOf(new UUID(1, 2))))
                .setStorage(storage)
                .setProperties(properties);
    }

    /**
     * Writes the last file of a log, syncing after each entry, and leaves it open as a killed process does.
     *
     * @return the file's earlier contents
     */
    static byte[] write(Path file, Origin origin, List<LogEntryProto> entries) throws IOException {
        var before = new byte[0];
        if (origin == Origin.REUSED) {
            before = purge(file);
        }
        // Not closed: the header would then declare the file complete.
        var log = new SegmentedRaftLogOutputStream(file.toFile(), false, 16 << 20, 4096, ByteBuffer.allocate(64 << 10));
        for (var entry : entries) {
            log.write(entry);
            log.flush();
        }
        return before;
    }

    /** Creates a purged file of six entries, which the next file overwrites. */
    private static byte[] purge(Path file) throws IOException {
        var spare = file.resolveSibling("../spare/log_1-6").normalize();
        Files.createDirectories(spare.getParent());
        var old = file.resolveSibling("log_inprogress_1");
        try (var log =
                new SegmentedRaftLogOutputStream(old.toFile(), false, 16 << 20, 4096, ByteBuffer.allocate(64 << 10))) {
            for (int index = 1; index <= 6; index++) {
                log.write(entry(index, 5_000));
            }
        }
        Files.move(old, spare);
        return Files.readAllBytes(spare);
    }

    static List<LogEntryProto> read(Path file) throws IOException {
        var entries = new ArrayList<LogEntryProto>();
        var path = LogSegmentPath.matchLogSegment(file);
        if (path != null) {
            SegmentFile.read(file.toFile(), SizeInBytes.valueOf("1MB"), entries::add);
        }
        return entries;
    }

    /** The length, the entry and a checksum. */
    static byte[] frame(LogEntryProto entry) throws IOException {
        var frame = new ByteArrayOutputStream();
        entry.writeDelimitedTo(frame);
        var checksum = new CRC32C();
        checksum.update(frame.toByteArray());
        frame.write(ByteBuffer.allocate(Integer.BYTES)
                .putInt((int) checksum.getValue())
                .array());
        return frame.toByteArray();
    }

    static int bytes(LogEntryProto entry) {
        int size = entry.getSerializedSize();
        return size + (size < 128 ? 1 : size < 16_384 ? 2 : 3) + Integer.BYTES;
    }

    static LogEntryProto entry(long index, int bytes) {
        var data = new byte[bytes];
        new Random(index).nextBytes(data);
        var entry = LogEntryProto.newBuilder().setTerm(1).setIndex(index);
        entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFrom(data));
        return entry.build();
    }
}
