package io.takhin.daemon.storage.repair;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides which open transactions of a rebuilt log survive a gap in its old files. Compaction keeps a marker only while
 * the same log has a record of its transaction, so a transaction may cross a gap only if the log with that gap had its
 * first batch. The others become {@link LostOutcomes}. Not thread-safe.
 */
final class UnconfirmedTransactions {
    private final RebuiltLog out;
    private final LostOutcomes lostOutcomes;

    /** The offsets of copied batches in this segment about which the manifest and the indexes say nothing. */
    private final Set<Long> unknown = new HashSet<>();

    /** For each producer, the first offset of its last transaction that began with a copied batch. */
    private final Map<Long, Long> copiedBegins = new HashMap<>();

    UnconfirmedTransactions(RebuiltLog out, LostOutcomes lostOutcomes) {
        this.out = out;
        this.lostOutcomes = lostOutcomes;
    }

    /** Called before a transactional batch is appended that is not from an intact part of the old log. */
    void copying(long producerId, long offset, boolean isKnown) {
        if (!isKnown) {
            unknown.add(offset);
        }
        if (!out.transactions().isOpen(producerId)) {
            copiedBegins.put(producerId, offset);
        }
    }

    /** Called at a gap within the manifest, and at the end of each of its segments. */
    void beforeKnownGap() {
        out.transactions().open().values().stream()
                .filter(producer -> unknown.contains(producer.offset()))
                .forEach(producer -> lostOutcomes.add(producer, out.endOffset()));
        unknown.clear();
    }

    /** Called at a gap after the end of the manifest, which may be outdated and so confirms nothing. */
    void beforeUnverifiedGap() {
        out.transactions().open().values().stream()
                .filter(producer -> copiedBegins.getOrDefault(producer.id(), -1L) == producer.offset())
                .forEach(producer -> lostOutcomes.add(producer, out.endOffset()));
    }
}
