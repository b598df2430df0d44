package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogClaims.Claim;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogFate.Finding;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.LogOwner.State;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.LogOpener;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.log.Trash;
import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Supplier;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link LogFate}. No other code cuts or removes the log of a replica; retention, compaction and repairs
 * keep its offsets. Callers must keep others from writing the log meanwhile.
 */
record FateExecutor(LogOpener opener, Trash trash) {

    /** A fate that was carried out, and the open log; null if the log has no files. */
    record Settled(LogFate fate, @Nullable Log log) {}

    /** The files of a log belong to another history. None of their batches may be used. */
    static final class ForeignLogException extends DamagedLogException {

        private static final long serialVersionUID = 1;

        ForeignLogException(LogFiles files, LogOwner found, LogOwner expected) {
            super("the log in " + files.directory()
                    + (found.cluster() == expected.cluster()
                            ? " has the records of a history that a recovery has abandoned"
                            : " belongs to another cluster"));
        }
    }

    LogFate decide(PartitionId id, LogOwner stored, long endOffset, LogClaims claims) {
        return LogFate.of(stored, endOffset, claims, trash.need(id));
    }

    private LogFate decide(LogFiles files, Manifest manifest, Claim claim) throws DamagedLogException {
        var fate = decide(files.manifest().id(), manifest.owner(), manifest.endOffset(), claim);
        if (fate.isDamage()) {
            throw fate.finding() == Finding.FOREIGN
                    ? new ForeignLogException(files, manifest.owner(), claim.owner())
                    : shortened(files, manifest, claim.offsets().endOffset());
        }
        files.keepCuts(fate.need());
        return fate;
    }

    /** The damage of a log that ends before an offset. */
    static DamagedLogException shortened(LogFiles files, Manifest found, long endOffset) {
        return new DamagedLogException((Files.exists(files.manifest().path()) || found.endOffset() > 0
                        ? "the log in " + files.directory() + " ends at offset " + found.endOffset()
                        : files.manifest().path() + " is missing")
                + ", but the partition has records before offset " + endOffset);
    }

    /**
     * Settles a closed log.
     *
     * @param isLeftover whether the files are from an earlier process, and no snapshot names their records
     */
    Settled open(LogFiles files, Supplier<LogConfig> config, Claim claim, boolean isLeftover) throws IOException {
        long endOffset = claim.offsets().endOffset();
        var stored = isLeftover && claim.basis() != LogClaims.Basis.CONTINUED
                ? LogOpener.complete(files)
                : files.manifest().read();
        var found = stored.orElse(Manifest.EMPTY);
        var fate = decide(files, found, claim);
        // A manifest may be all that explains to the snapshot of an earlier generation why its records are gone.
        boolean isUseless = stored.isEmpty()
                ? isLeftover || endOffset == 0
                : isLeftover
                        && endOffset == 0
                        && claim.owner().generation() == 0
                        && fate.action() != LogFate.Action.RETAIN;
        if (isUseless) {
            var _ = files.remove(fate.need(), 0);
            return new Settled(fate, null);
        }
        if (stored.isPresent()
                && (isLeftover || fate.action() == LogFate.Action.RETAIN || fate.action() == LogFate.Action.COPY)) {
            // No snapshot proves that the earlier process has completed the commit of this manifest.
            files.syncNames();
        }
        var log = opener.open(files, config, stored, found, fate.finding() == Finding.ABANDONED ? 0 : endOffset, false);
        apply(fate, log, claim);
        return new Settled(fate, log);
    }

    /**
     * Begins a log that should have no records. Any files that it has go to the trash.
     *
     * @param isOnlyCopy whether this is a standalone node, whose files no earlier replica explains
     */
    Log create(LogFiles files, Supplier<LogConfig> config, LogOwner owner, boolean isOnlyCopy) throws IOException {
        var _ = files.remove(
                isOnlyCopy && !files.list().isEmpty()
                        ? RecoveryNeed.ORPHANED
                        : trash.need(files.manifest().id()),
                0);
        return opener.create(files, config, owner);
    }

    /** Settles an open log. */
    LogFate settle(Log log, Claim claim) throws IOException {
        var fate = decide(log.files(), log.manifest(), claim);
        apply(fate, log, claim);
        return fate;
    }

    private static void apply(LogFate fate, Log log, Claim claim) throws IOException {
        if (fate.finding() == Finding.ABANDONED) {
            log.resetTo(0, fate.owner());
        } else if (fate.action() == LogFate.Action.TRUNCATE) {
            log.revertTo(claim.offsets().endOffset(), fate.owner());
        } else {
            log.own(fate.owner());
        }
        if (fate.action() != LogFate.Action.RETAIN) {
            log.trimTo(Math.min(claim.offsets().startOffset(), log.manifest().endOffset()));
        }
    }

    /** See {@link ReplicaLog#restartCopy}. */
    void restartCopy(Log log, long offset) throws IOException {
        var owner = log.manifest().owner();
        if (owner.state() != State.COPYING) {
            throw new IllegalStateException("the log of " + log.id() + " is not being copied");
        }
        log.files().keepCuts(trash.need(log.id()));
        log.resetTo(offset, owner);
    }

    /** Removes the files of a closed log that is damaged, so that all its records can be copied. */
    void removeDamaged(LogFiles files, boolean isForeign) throws IOException {
        var _ = files.remove(
                isForeign ? RecoveryNeed.KEPT : trash.need(files.manifest().id()), 0);
    }

    /** Decides the fate of a log without a claim. A damaged manifest shows nothing, like that of another cluster. */
    LogFate decide(LogFiles files, LogClaims.None none) throws IOException {
        var owner = LogOwner.NONE;
        try {
            if (none.listing() == LogClaims.Listing.UNKNOWN || none.listing() == LogClaims.Listing.MOVED) {
                owner = files.manifest().read().orElse(Manifest.EMPTY).owner();
            }
        } catch (DamagedLogException e) {
            owner = LogOwner.NONE.in(State.COPYING);
        }
        return decide(files.manifest().id(), owner, 0, none);
    }

    /** Moves a closed log without a claim to the trash. The slices of earlier reads stay readable for the delay. */
    void delete(LogFiles files, LogFate fate, long delayMs) throws IOException {
        if (Files.exists(files.directory())) {
            files.movedTo(
                    fate.finding() == Finding.DELETED
                            ? trash.take(files.directory(), delayMs)
                            : files.remove(fate.need(), delayMs));
            files.deleteEmptyParent();
        }
    }
}
