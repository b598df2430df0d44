package org.apache.ratis.server.raftlog.segmented;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.file.OfflineLog;
import io.takhin.raft.file.RaftLogRecovery;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random histories on a real Raft log, with stops, kills, power losses, failed syncs and read errors, and with a
 * fault in any one file each time. After the recovery the log has everything that it has acknowledged, or refuses every
 * candidate that lacks any.
 *
 * <p>The histories change the members. At every step of a replay or a repair, the configuration that the replica uses
 * is no older than the newest one that it has ever applied, and it does not campaign while its log lacks that one.
 */
class LostEntriesTest {

    private enum Stop {
        CLOSE,
        KILL,
        POWER_LOSS,
        TORN_WRITE
    }

    private enum Fault {
        NONE,
        DELETED,
        EMPTIED,
        CUT,
        FLIPPED,
        ZEROED,
        OLDER,
        /** A block is replaced by one of any file of the log, from the same or another position. */
        MISDIRECTED
    }

    @TempDir
    private Path directory;

    private final List<LogEntryProto> entries = new ArrayList<>();

    /** All earlier versions of each file since the last start. */
    private final Map<Path, List<byte[]>> versions = new HashMap<>();

    private Random random;
    private Path current;
    private SegmentedRaftLog log;
    private RaftStorageImpl storage;

    /** The highest index that was ever applied. */
    private int applied = -1;

    private long term = 1;
    private LogPosition snapshot = LogPosition.START;

    static LongStream seeds() {
        long first = Long.getLong("takhin.seed", 1);
        return LongStream.range(first, first + Long.getLong("takhin.seeds", 15));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void keepsWhatItHasAcknowledgedOrKnowsThatItMayNot(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        current = Files.createDirectories(directory.resolve("raft/current"));
        open();
        log.persistMetadata(RaftStorageMetadata.valueOf(term, null));
        for (int round = 0; round < 6; round++) {
            // Given
            for (int steps = 1 + random.nextInt(8); steps > 0; steps--) {
                step();
            }
            if (random.nextInt(3) == 0) {
                failSyncAndRestart();
            }
            var stop = pick(List.of(Stop.values()));
            stop(stop);
            if (random.nextInt(3) == 0) {
                failToRead(pick(List.copyOf(read().keySet())));
            }
            var fault = pick(List.of(Fault.values()));
            // A lost write and an outdated mark look like a log that ends there.
            fault = fault == Fault.OLDER && stop.compareTo(Stop.POWER_LOSS) >= 0 ? Fault.NONE : fault;
            var file = pick(List.copyOf(read().keySet()));
            damage(file, fault);
            // Both are written at every sync, so one event can damage both.
            boolean markLost = file.toString().contains("inprogress")
                    && fault != Fault.NONE
                    && fault != Fault.OLDER
                    && random.nextBoolean();
            if (markLost) {
                damage(LogMark.file(current), Fault.EMPTIED);
            }

            // When
            var offline = OfflineLog.read(directory.resolve("raft"), 0, snapshot);
            var damage = RaftLogRecovery.run(current, 0, snapshot, directory, false);
            open();
            if (random.nextBoolean()) {
                stop(Stop.KILL);
                assertEquals(Optional.empty(), RaftLogRecovery.run(current, 0, snapshot, directory, false));
                open();
            }

            // Then
            var what = "round " + round + ": " + stop + ", " + file.getFileName() + " " + fault + ", "
                    + log.guard().suspectedLoss();
            assertEquals(log.guard().last(), offline.end(), what);
            assertEquals(
                    log.guard().suspectedLoss().isPresent(),
                    offline.suspectedLoss().isPresent(),
                    what);
            check(what, damage.isPresent(), !markLost && stop.compareTo(Stop.POWER_LOSS) < 0);
            if (markLost && !log.guard().last().equals(acknowledged())) {
                assertTrue(
                        damage.isPresent()
                                && log.guard()
                                        .suspectedLoss()
                                        .orElseThrow()
                                        .atLeast()
                                        .isAheadOf(log.guard().last()),
                        what);
            }
            if (!markLost && (!file.equals(LogMark.file(current)) || stop != Stop.TORN_WRITE)) {
                log.guard()
                        .suspectedLoss()
                        .ifPresent(suspectedLoss ->
                                assertFalse(suspectedLoss.atLeast().isAheadOf(acknowledged()), what));
            }
            if (fault == Fault.NONE) {
                assertEquals(Optional.empty(), damage, what);
                assertEquals(acknowledged(), log.guard().last(), what);
                assertEquals(
                        stop == Stop.TORN_WRITE, log.guard().suspectedLoss().isPresent(), what);
            }
            catchUp(what);
        }
        log.close();
    }

    @Test
    void anOlderMarkDoesNotHideAnEmptiedFile() throws IOException {
        // Given
        current = Files.createDirectories(directory.resolve("raft/current"));
        open();
        log.persistMetadata(RaftStorageMetadata.valueOf(2, null));
        log.appendEntry(SegmentFixture.entry(0, 10)).join();
        var older = LogMark.read(current, 0);
        log.appendEntry(SegmentFixture.entry(1, 10).toBuilder().setTerm(2).build())
                .join();
        log.close();

        // When
        older.write(current, 0);
        Files.write(current.resolve("log_inprogress_1"), new byte[0]);

        // Then
        assertTrue(OfflineLog.read(directory.resolve("raft"), 0, snapshot)
                .suspectedLoss()
                .isPresent());
    }

    /** Pins a limit that docs/design/fault-model.md states. */
    @Test
    void anOlderFileWithoutTheMarkIsReportedButHidesTheLoss() throws IOException {
        // Given
        current = Files.createDirectories(directory.resolve("raft/current"));
        open();
        log.persistMetadata(RaftStorageMetadata.valueOf(1, null));
        log.appendEntry(SegmentFixture.entry(0, 10)).join();
        var older = Files.readAllBytes(openSegment());
        log.appendEntry(SegmentFixture.entry(1, 10)).join();
        log.close();

        // When
        Files.write(openSegment(), older);
        Files.delete(LogMark.file(current));
        var damage = RaftLogRecovery.run(current, 0, snapshot, directory, false);

        // Then
        assertEquals(Optional.of(LogMark.file(current) + " is damaged or missing"), damage);
        assertNull(RaftMeta.read(current).suspectedLoss());
    }

    @Test
    void noCutOfAClosedFileHidesTheLossOfAnEntryWithoutTheMark() throws IOException {
        // Given
        current = Files.createDirectories(directory.resolve("raft/current"));
        open();
        log.persistMetadata(RaftStorageMetadata.valueOf(1, null));
        log.appendEntry(SegmentFixture.entry(0, 10)).join();
        log.appendEntry(SegmentFixture.entry(1, 10)).join();
        log.close();
        Files.delete(LogMark.file(current));
        var file = current.resolve("log_inprogress_0");
        var bytes = Files.readAllBytes(file);
        for (int length = 0; length <= bytes.length; length++) {
            // When
            Files.write(file, Arrays.copyOf(bytes, length));

            // Then
            assertEquals(
                    length < bytes.length,
                    OfflineLog.read(directory.resolve("raft"), 0, snapshot)
                            .suspectedLoss()
                            .isPresent(),
                    length + " bytes");
        }
    }

    private void check(String what, boolean reported, boolean exact) throws IOException {
        var guard = log.guard();
        assertEquals(term, log.loadMetadata().getTerm(), what);
        for (long index = snapshot.index() + 1; index <= guard.last().index(); index++) {
            assertEquals(entries.get((int) index), log.get(index), what);
        }
        if (!guard.last().equals(acknowledged())) {
            assertFalse(guard.mayCampaign(), what);
            assertFalse(guard.mayVoteFor(new LogPosition(acknowledged().term(), entries.size() - 2)), what);
            if (exact) {
                assertTrue(reported && guard.mayVoteFor(acknowledged()), what);
            }
        }
    }

    /** Applies the log again as after a start, while a leader sends the lost entries and kills interrupt it. */
    private void catchUp(String what) throws IOException {
        checkConfiguration(what);
        log.guard().bound(acknowledged());
        log.guard().update();
        assertEquals(
                log.guard().last().equals(acknowledged()),
                log.guard().suspectedLoss().isEmpty());
        for (int index = (int) snapshot.index() + 1; index < entries.size(); index++) {
            if (index > log.guard().last().index()) {
                log.append(List.of(entries.get(index))).forEach(CompletableFuture::join);
                log.guard().update();
                if (random.nextInt(20) == 0) {
                    stop(Stop.KILL);
                    RaftLogRecovery.run(current, 0, snapshot, directory, false);
                    open();
                }
            }
            if (index <= applied) {
                apply(entries.get(index));
            }
            checkConfiguration(what + ", at entry " + index);
        }
        assertEquals(Optional.empty(), log.guard().suspectedLoss());
    }

    private void checkConfiguration(String what) throws IOException {
        var newest = configurationAt(applied);
        assertEquals(newest, RaftMeta.read(current).configurationEntry(), what);
        // Ratis uses the last one that the log has reached, unless the guard names another.
        var lost = newest.filter(entry -> entry.getIndex() > log.guard().last().index());
        assertEquals(lost.map(LogProtoUtils::toRaftConfiguration), log.guard().lostConfiguration(), what);
        assertFalse(lost.isPresent() && log.guard().mayCampaign(), what);
    }

    private Optional<LogEntryProto> configurationAt(int index) {
        return entries.subList(0, index + 1).reversed().stream()
                .filter(LogEntryProto::hasConfigurationEntry)
                .findFirst();
    }

    private void applyUpTo(int index) {
        while (applied < index) {
            apply(entries.get(++applied));
        }
    }

    private void apply(LogEntryProto entry) {
        if (entry.hasConfigurationEntry()) {
            storage.writeRaftConfiguration(entry);
        }
    }

    /** Records, or a configuration of one to five voters. */
    private LogEntryProto nextEntry() {
        var entry = SegmentFixture.entry(entries.size(), random.nextInt(2000)).toBuilder()
                .setTerm(term);
        if (entries.isEmpty() || random.nextInt(4) == 0) {
            random.ints(1 + random.nextInt(5), 1, 6)
                    .distinct()
                    .mapToObj(id -> RatisForms.peer(new RaftMember(id, "127.0.0.1:" + id)))
                    .forEach(peer -> entry.getConfigurationEntryBuilder().addPeers(peer.getRaftPeerProto()));
        }
        return entry.build();
    }

    private void step() throws IOException {
        switch (entries.isEmpty() ? -1 : random.nextInt(6)) {
            case 0 -> {
                log.persistMetadata(RaftStorageMetadata.valueOf(++term, null));
                entries.subList(random.nextInt(applied + 1, entries.size() + 1), entries.size())
                        .clear();
                // A truncation syncs the mark. Truncated entries that return are a conflict as usual in Raft.
                versions.keySet().removeIf(file -> !file.toString().contains("raft-meta"));
            }
            case 1 -> {
                int index = random.nextInt((int) Math.max(0, snapshot.index()), entries.size());
                applyUpTo(index);
                snapshot = new LogPosition(entries.get(index).getTerm(), index);
                log.purge(random.nextInt(index + 1)).join();
            }
            case 2, 3 -> applyUpTo(random.nextInt(applied, entries.size()));
            default -> {}
        }
        int first = entries.size();
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            entries.add(nextEntry());
        }
        log.append(entries.subList(first, entries.size())).forEach(CompletableFuture::join);
        read().forEach((file, bytes) ->
                versions.computeIfAbsent(file, _ -> new ArrayList<>()).add(bytes));
    }

    /**
     * The sync of an entry fails and the process exits. The entry stays in the page cache, so the next start counts it.
     * The power then fails, which loses the entry unless the start has written it again.
     */
    private void failSyncAndRestart() throws IOException {
        var mark = Files.readAllBytes(LogMark.file(current));
        entries.add(nextEntry());
        log.appendEntry(entries.getLast()).join();
        stop(Stop.KILL);
        Files.write(LogMark.file(current), mark);
        var file = openSegment();
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        assertEquals(Optional.empty(), RaftLogRecovery.run(current, 0, snapshot, directory, false));
        boolean written = Files.getLastModifiedTime(file).toMillis() > 0;
        open();
        assertEquals(acknowledged(), log.guard().last());
        stop(Stop.KILL);
        if (!written) {
            int end = (int)
                    SegmentScan.of(file, 0, -1, SizeInBytes.ONE_MB, _ -> {}).toByte();
            var bytes = Files.readAllBytes(file);
            Arrays.fill(bytes, end - SegmentFixture.bytes(entries.getLast()), bytes.length, (byte) 0);
            Files.write(file, bytes);
        }
        assertEquals(Optional.empty(), RaftLogRecovery.run(current, 0, snapshot, directory, false), "a failed sync");
        open();
    }

    private Path openSegment() throws IOException {
        return read().keySet().stream()
                .filter(file -> file.toString().contains("inprogress"))
                .findAny()
                .orElseThrow();
    }

    /** A start that can't read a file names it and changes nothing. The error is gone at the next start. */
    private void failToRead(Path file) throws IOException {
        // Reads of these fail with EISDIR and EIO. The log mark is left out, because it is read only if it has its
        // size.
        var unreadable = SegmentScan.isSegment(file) ? directory : Path.of("/proc/self/mem");
        if (!Files.exists(unreadable) || file.equals(LogMark.file(current))) {
            return;
        }
        var before = read();
        var aside = Files.move(file, directory.resolve("aside"));
        Files.createSymbolicLink(file, unreadable);
        var failure =
                assertThrows(IOException.class, () -> RaftLogRecovery.run(current, 0, snapshot, directory, false));
        Files.move(aside, file, StandardCopyOption.REPLACE_EXISTING);
        assertTrue(failure.getMessage().contains(file.toString()), failure::toString);
        assertEquals(before.keySet(), read().keySet());
        read().forEach((each, bytes) -> assertArrayEquals(before.get(each), bytes, each::toString));
    }

    private void stop(Stop stop) throws IOException {
        var files = read();
        log.close();
        if (stop == Stop.CLOSE) {
            return;
        }
        for (var file : files.entrySet()) {
            if (stop == Stop.TORN_WRITE && file.getKey().toString().contains("inprogress")) {
                // The next entry overwrites the marker with which the closed file ends.
                var closed = Files.readAllBytes(file.getKey());
                Files.write(file.getKey(), Arrays.copyOf(closed, closed.length - Long.BYTES));
                Files.write(
                        file.getKey(),
                        Arrays.copyOf(
                                SegmentFixture.frame(SegmentFixture.entry(entries.size(), 99)), 1 + random.nextInt(99)),
                        StandardOpenOption.APPEND);
                Files.write(
                        file.getKey(), Arrays.copyOf(file.getValue(), SegmentHeader.BYTES), StandardOpenOption.WRITE);
            } else {
                Files.write(file.getKey(), file.getValue());
            }
        }
        if (stop != Stop.KILL) {
            damage(LogMark.file(current), Fault.OLDER);
            var mark = LogMark.read(current, 0);
            new LogMark(LogMark.UNKNOWN_BOOT, mark.synced(), mark.committed(), 0).write(current, 0);
        }
    }

    private void damage(Path file, Fault fault) throws IOException {
        var bytes = Files.readAllBytes(file);
        int used = bytes.length;
        while (bytes[used - 1] == 0) {
            used--;
        }
        int at = random.nextInt(random.nextInt(10) == 0 ? SegmentHeader.BYTES : used);
        switch (fault) {
            case NONE -> {}
            case DELETED -> Files.delete(file);
            case EMPTIED -> Files.write(file, new byte[0]);
            case CUT -> Files.write(file, Arrays.copyOf(bytes, at));
            case ZEROED -> Files.write(file, Arrays.copyOf(Arrays.copyOf(bytes, at), bytes.length));
            case OLDER -> Files.write(file, pick(versions.getOrDefault(file, List.of(bytes))));
            case MISDIRECTED -> {
                var source = pick(List.copyOf(read().values()));
                int blockBytes = 1 << random.nextInt(5, 13);
                int to = at - at % blockBytes;
                int from = random.nextBoolean() && to < source.length
                        ? to
                        : random.nextInt(1 + Math.min(source.length, 10_000) / blockBytes) * blockBytes;
                System.arraycopy(
                        source,
                        from,
                        bytes,
                        to,
                        Math.min(blockBytes, Math.min(source.length - from, bytes.length - to)));
                Files.write(file, bytes);
            }
            case FLIPPED -> {
                bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                Files.write(file, bytes);
            }
        }
    }

    private SortedMap<Path, byte[]> read() throws IOException {
        var contents = new TreeMap<Path, byte[]>();
        try (var files = Files.newDirectoryStream(current)) {
            for (var file : files) {
                contents.put(file, Files.readAllBytes(file));
            }
        }
        return contents;
    }

    private LogPosition acknowledged() {
        return new LogPosition(entries.getLast().getTerm(), entries.size() - 1);
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void open() throws IOException {
        versions.clear();
        storage = SegmentFixture.storage(directory.resolve("raft"));
        log = SegmentFixture.log(storage)
                .setStateMachine(new BaseStateMachine() {
                    @Override
                    public SnapshotInfo getLatestSnapshot() {
                        return new FileListSnapshotInfo(List.of(), snapshot.term(), snapshot.index());
                    }
                })
                .setSnapshotIndexSupplier(() -> snapshot.index())
                .build();
        log.open(snapshot.index(), _ -> {});
    }
}
