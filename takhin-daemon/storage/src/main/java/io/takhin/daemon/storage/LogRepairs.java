package io.takhin.daemon.storage;

import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.repair.IntactBatches;
import io.takhin.daemon.storage.repair.RebuildTarget;
import io.takhin.daemon.storage.repair.Repair;
import io.takhin.daemon.storage.repair.Salvage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** The operations of {@link ReplicaStore} that replace or search the files of one damaged log. */
record LogRepairs(LogSlot slot) {

    OptionalInt repair(OffsetRange offsets, ReplicaStore.Batches source) throws IOException {
        return slot.rebuild((files, manifest) -> {
            if (!Files.exists(files.directory())) {
                // The directory is gone, so there are no records that the caller would have to keep until it has read
                // the source.
                return OptionalInt.of(0);
            }
            return manifest.isEmpty() || manifest.get().hasGaps() || slot.config().compact
                    ? OptionalInt.empty()
                    : Repair.run(files, manifest.get(), target(offsets, LostOffsets.NONE, false), source);
        });
    }

    void empty() throws IOException {
        var _ = slot.rebuild((files, _) -> {
            slot.store().fates().removeDamaged(files, false);
            return files;
        });
    }

    LogLoss salvage(OffsetRange offsets, List<ReplicaStore.Batches> others, boolean dryRun, Predicate<LogLoss> accepts)
            throws IOException {
        return salvage(target(offsets, LostOffsets.NONE, dryRun), others, accepts);
    }

    void discard(LostOffsets lost) throws IOException {
        var damage = new LazyLog(slot).findDamage();
        if (damage.isPresent()) {
            throw new DamagedLogException(damage.get());
        }
        var _ = salvage(target(slot.offsets(), lost, false), List.of(), loss -> loss.lostOffsets() == 0);
    }

    private LogLoss salvage(RebuildTarget target, List<ReplicaStore.Batches> others, Predicate<LogLoss> accepts)
            throws IOException {
        LogSlot.FileOperation<LogLoss> salvage = (files, manifest) ->
                Salvage.run(files, manifest.orElse(Manifest.EMPTY).with(slot.owner()), target, others, accepts);
        if (target.dryRun()) {
            return slot.examine(salvage);
        }
        var loss = slot.rebuild(salvage);
        var _ = slot.reopen(new LogClaims.Claim(slot.owner(), target.offsets(), LogClaims.Basis.SYNCED));
        return loss;
    }

    private RebuildTarget target(OffsetRange offsets, LostOffsets discarded, boolean dryRun) {
        return new RebuildTarget(
                offsets,
                discarded,
                slot.config().segmentSize(),
                slot.store().time().milliseconds(),
                dryRun,
                slot::isRemoved);
    }

    CopiedBatches validBatches(long offset, int bytesMax) throws IOException {
        return slot.examine(
                (files, manifest) -> IntactBatches.read(files, manifest.orElse(Manifest.EMPTY), offset, bytesMax));
    }
}
