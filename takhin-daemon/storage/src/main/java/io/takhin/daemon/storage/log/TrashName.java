package io.takhin.daemon.storage.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.replica.RecoveryNeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The name of an entry of the {@link Trash}, which tells the next process how long to keep the entry:
 *
 * <pre>
 * deleted-[name].[n]                     what was deleted
 * copy-[topic]-[p].[topicId].[n]/        records of a partition
 * stray-[topic]-[p].[topicId].[n]/       the same, kept for at least a day
 * stray-[topic]-[p]_[file].[n]           a segment of a partition, kept for at least a day
 * stray-[name].[n]                       other files that are kept for at least a day
 * orphan-...                             like a stray, but kept until an operator acknowledges it
 * </pre>
 *
 * @param label the name without its prefix and number
 */
record TrashName(Kind kind, String label) {

    private static final Pattern NAME = Pattern.compile("(copy|stray|orphan)-(.*)\\.\\d+");
    private static final Pattern PARTITION = Pattern.compile(".*-(\\d{1,9})\\.([\\w-]{22})");

    /** How long an entry stays. */
    enum Kind {
        /** Until its delay is over. */
        DELETED,
        /** Also until no recovery may need it. */
        COPY,
        /** Also for a day. */
        STRAY,
        /** Until an operator acknowledges it; it then becomes a stray. */
        ORPHAN
    }

    static TrashName parse(Path entry) {
        var name = NAME.matcher(String.valueOf(entry.getFileName()));
        return name.matches()
                ? new TrashName(Kind.valueOf(name.group(1).toUpperCase(Locale.ROOT)), name.group(2))
                : of(Kind.DELETED, entry);
    }

    /**
     * The name for a file or directory. The name of a segment does not show its partition, so its directory's is added.
     */
    static TrashName of(Kind kind, Path victim) {
        boolean isSegment = kind == Kind.STRAY && victim.toString().endsWith(".log") && Files.isRegularFile(victim);
        return new TrashName(
                kind,
                (isSegment ? shortened(Objects.requireNonNull(victim.getParent())) + "_" : "") + shortened(victim));
    }

    /** The name for records from the directory of a log. */
    static TrashName of(PartitionId id, Path log, RecoveryNeed need) {
        return new TrashName(
                switch (need) {
                    case SPARE, MAY_BE_LAST_COPY -> Kind.COPY;
                    case KEPT -> Kind.STRAY;
                    case ORPHANED -> Kind.ORPHAN;
                },
                shortened(log).replaceFirst("-\\d+$", "") + "-" + id.partition() + "." + id.topicId());
    }

    /** The name of a partition's directory may already have the maximum length. */
    private static String shortened(Path victim) {
        return "%.100s".formatted(victim.getFileName());
    }

    /** The partition whose records the entry has, if the name shows it. */
    Optional<PartitionId> partition() {
        var id = PARTITION.matcher(label);
        return kind != Kind.DELETED && id.matches()
                ? Optional.of(new PartitionId(TopicId.parse(id.group(2)), Integer.parseInt(id.group(1))))
                : Optional.empty();
    }

    /** The file name; the number makes it unique. */
    String numbered(long number) {
        return kind.name().toLowerCase(Locale.ROOT) + "-" + label + "." + number;
    }
}
