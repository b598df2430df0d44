package org.apache.ratis.server.raftlog.segmented;

import io.takhin.raft.EntryChecksum;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RatisForms;
import io.takhin.raft.loss.LogIntegrity;
import io.takhin.raft.loss.LogMarkFile;
import io.takhin.raft.loss.LogReport;
import io.takhin.raft.loss.SuspectedLoss;
import io.takhin.raft.loss.VotingRule;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies the {@link VotingRule} to a Ratis server, and protects the entries that it knows to be committed. */
@NullMarked
public final class LogGuard implements LogIntegrity {

    private final SegmentedRaftLog log;
    private final RaftServer.@Nullable Division server;
    private final StateMachine stateMachine;
    private final RaftStorageImpl storage;
    private final LogMarkFile marks;
    private volatile @Nullable LogPosition contradicted;

    LogGuard(
            SegmentedRaftLog log,
            RaftServer.@Nullable Division server,
            StateMachine stateMachine,
            RaftStorageImpl storage,
            LogMarkFile marks) {
        this.log = log;
        this.server = server;
        this.stateMachine = stateMachine;
        this.storage = storage;
        this.marks = marks;
    }

    /**
     * The guard of a replica.
     *
     * @throws IllegalStateException if its log has not been opened yet
     */
    public static LogGuard of(RaftServer.Division division) {
        return ((SegmentedRaftLog) division.getRaftLog()).guard();
    }

    @Override
    public Optional<SuspectedLoss> suspectedLoss() {
        return Optional.ofNullable(storage.meta().suspectedLoss());
    }

    /** Whether the replica may vote for a candidate with this last entry, if Raft's own rules allow that. */
    public boolean mayVoteFor(LogPosition candidate) {
        return contradicted == null
                && suspectedLoss()
                        .map(suspectedLoss -> VotingRule.allows(suspectedLoss, candidate))
                        .orElse(true);
    }

    /** The stored configuration, if the log has lost its entry. */
    public Optional<RaftConfiguration> lostConfiguration() {
        var meta = storage.meta();
        return meta.suspectedLoss() == null
                ? Optional.empty()
                : meta.configurationEntry()
                        .filter(entry -> RatisForms.position(entry).isAheadOf(last()))
                        .map(LogProtoUtils::toRaftConfiguration);
    }

    /** Whether the replica may vote for itself. */
    public boolean mayCampaign() {
        return mayVoteFor(last());
    }

    @Override
    public LogReport report() {
        var division = Objects.requireNonNull(server);
        // Read these values before the end of the log, which must include the entries that they imply.
        var suspectedLoss = suspectedLoss();
        long ledTerm = suspectedLoss.isPresent() ? 0 : ledTerm();
        var committed = committed();
        var last = last();
        var configuration = lostConfiguration().orElseGet(division::getRaftConf);
        return new LogReport(
                RatisForms.nodeId(division.getId()),
                last,
                suspectedLoss.map(SuspectedLoss::atLeast).orElse(last).max(last),
                committed,
                ledTerm,
                configuration.getLogEntryIndex(),
                configuration.getAllPeers(RaftPeerRole.FOLLOWER).stream()
                        .map(RatisForms::member)
                        .toList());
    }

    @Override
    public void bound(LogPosition complete) throws IOException {
        storage.change(meta -> meta.suspectedLoss() == null
                ? meta
                : meta.withSuspectedLoss(meta.suspectedLoss().boundedBy(complete)));
    }

    @Override
    public void update() throws IOException {
        marks.learned(committed(), ledTerm());
        storage.change(meta -> meta.withSnapshot(snapshot().index()));
        var synced = marks.mark().synced().max(snapshot());
        storage.change(meta -> meta.suspectedLoss() != null && VotingRule.allows(meta.suspectedLoss(), synced)
                ? meta.withSuspectedLoss(null)
                : meta);
    }

    @Override
    public Optional<LogPosition> contradicted() {
        return Optional.ofNullable(contradicted);
    }

    /**
     * Compares entries of a leader with this replica's entries at the same positions. After a difference,
     * {@link #requireConsistent} fails.
     *
     * @param applied entries of this replica that may have been purged from its log
     * @throws IOException if the log can't be read
     */
    public void compare(List<EntryChecksum> leaders, List<EntryChecksum> applied) throws IOException {
        for (var entry : leaders) {
            var own = log.get(entry.at().index());
            if (own != null
                    ? EntryChecksum.of(own).contradicts(entry)
                    : applied.stream().anyMatch(entry::contradicts)) {
                contradicted = committed().max(entry.at());
            }
        }
    }

    /**
     * Checks that a leader's log can contain the entries that this replica knows to be committed.
     *
     * @param entries some entries of that log
     * @throws IOException if it can't, or an earlier check has failed
     */
    public void requireConsistent(long leaderTerm, Supplier<Stream<LogPosition>> entries) throws IOException {
        // Ratis refuses a leader of an earlier term. A leader with an entry committed on this replica has already
        // passed this check.
        if (leaderTerm >= storage.meta().term()
                && leaderTerm > marks.mark().committed().term()) {
            var committed = committed();
            if (leaderTerm > committed.term() && entries.get().anyMatch(committed::excludes)) {
                contradicted = committed;
            }
        }
        if (contradicted != null) {
            if (server != null) {
                Votes.stepDown(server, "another leader has a different log");
            }
            throw refusal();
        }
    }

    /** Checks that the entry at an index, which conflicts with the leader's, may be removed. */
    void requireUncommitted(long index) throws IOException {
        var committed = committed();
        // After a loss, the log may have older entries in the place of committed ones.
        if (index <= committed.index() && committed.equals(positionOf(committed.index()))) {
            contradicted = committed;
            throw refusal();
        }
    }

    private IOException refusal() {
        return new IOException("the leader's log lacks the committed entry " + contradicted);
    }

    /** The position of an entry in the log, or else that of the snapshot. */
    LogPosition positionOf(long index) {
        return orSnapshot(log.termIndex(index));
    }

    /** The position of the last entry in the log or the snapshot. */
    LogPosition last() {
        return orSnapshot(log.lastTermIndex()).max(snapshot());
    }

    LogPosition snapshot() {
        var snapshot = stateMachine.getLatestSnapshot();
        return snapshot == null ? LogPosition.START : RatisForms.position(snapshot.getTermIndex());
    }

    private LogPosition orSnapshot(@Nullable TermIndex entry) {
        return entry == null ? snapshot() : RatisForms.position(entry);
    }

    private LogPosition committed() {
        return marks.mark().committed().max(positionOf(log.getLastCommittedIndex()));
    }

    private long ledTerm() {
        long known = marks.mark().ledTerm();
        if (server == null) {
            return known;
        }
        // Read the term first: a ready leader has appended an entry of its term, so an entry that was there before is
        // not of a later term.
        long term = last().term();
        return server.getInfo().isLeaderReady() ? Math.max(known, term) : known;
    }
}
