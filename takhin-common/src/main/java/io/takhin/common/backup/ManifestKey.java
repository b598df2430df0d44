package io.takhin.common.backup;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The name of a manifest. A writer numbers its manifests. A full manifest describes everything; the deltas that follow
 * it each describe the changes since the manifest before, and form a chain with it.
 *
 * @param writer the id of its writer
 * @param base the sequence number of the full manifest with which its chain begins
 * @param timeMs when its cut was complete, in ms since the epoch by the writer's clock: it has no later record
 * @param complete whether it is a restore point. Other manifests only preserve the progress of a copy
 */
public record ManifestKey(FullCopy copy, String writer, long base, long sequence, long timeMs, boolean complete) {

    /** The order in which a cluster wrote its manifests. It does not depend on clocks. */
    public static final Comparator<ManifestKey> ORDER =
            Comparator.comparing(ManifestKey::writer).thenComparingLong(ManifestKey::sequence);

    private static final String INCOMPLETE = "-incomplete";
    private static final Pattern NAME =
            Pattern.compile("(" + WriterMarker.ID_PATTERN + ")-(\\d{10})-(\\d{10})-(\\d{13,18})(" + INCOMPLETE + ")?");

    /** Parses the name of an object; empty if takhin did not create it. */
    static Optional<ManifestKey> parse(FullCopy copy, String name) {
        var found = NAME.matcher(name);
        return found.matches()
                ? Optional.of(new ManifestKey(
                        copy,
                        found.group(1),
                        Long.parseLong(found.group(2)),
                        Long.parseLong(found.group(3)),
                        Long.parseLong(found.group(4)),
                        found.group(5) == null))
                : Optional.empty();
    }

    /** The key of the object. */
    public String key() {
        return prefixOf(sequence) + String.format(Locale.ROOT, "%013d", timeMs) + (complete ? "" : INCOMPLETE);
    }

    /** The beginning of the key of another manifest in this chain, whose time is unknown. */
    String prefixOf(long otherSequence) {
        return chainPrefix() + String.format(Locale.ROOT, "%010d-", otherSequence);
    }

    /** The beginning of the keys of all manifests in this chain. */
    public String chainPrefix() {
        return copy.manifests() + String.format(Locale.ROOT, "%s-%010d-", writer, base);
    }

    /** Whether it begins a chain. */
    public boolean isFull() {
        return sequence == base;
    }

    /** Whether both are in the same chain. */
    public boolean sharesChain(ManifestKey other) {
        return writer.equals(other.writer) && base == other.base;
    }
}
