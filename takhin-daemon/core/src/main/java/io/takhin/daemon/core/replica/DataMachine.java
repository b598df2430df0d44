package io.takhin.daemon.core.replica;

import io.takhin.common.error.Causes;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.replica.Producers.Plan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides the effect of a committed entry on a data group. A standalone node uses the same decisions without a Raft
 * log.
 *
 * <p>An entry is either a {@link DataCommand} or a list of appends. Each append is decided separately, against the
 * image that results from those before it. It is refused if its partition is not open or has been released, if a
 * checksum is wrong, or if its producer's epoch or sequence number does not fit. A retry of earlier batches is answered
 * as a duplicate. Otherwise the batches get the partition's next offsets, and the leader epoch of the entry's term, see
 * {@link Generation}. {@link MirroredBatches} keep their offsets instead; a mirrored topic accepts only those. Nothing
 * is written here: the result has the next image, the reply, and the {@link LogEffect}s that the caller must apply to
 * the partition logs.
 *
 * <p>{@link #apply} is pure and total. It reads no clock, file or configuration, so the same image and entry give the
 * same result on every replica and in every replay. An entry that is malformed or can't be decided is skipped and
 * changes nothing. The only exception that it throws is for an entry of a newer release, which other replicas may
 * apply.
 */
public final class DataMachine {

    /** First byte of a command; JSON follows. */
    public static final byte COMMAND = 2;

    private DataMachine() {}

    /**
     * The result of an entry.
     *
     * @param image the next image
     * @param effects the changes to the partition logs, in order
     * @param reply the reply to the proposer
     * @param fault why the entry was skipped, null if it was applied
     */
    public record Applied(
            DataGroupImage image,
            List<LogEffect> effects,
            Reply reply,
            @Nullable RuntimeException fault) {}

    /** The reply to an entry. */
    public sealed interface Reply {

        /** The reply to a command. */
        record Command(CommandReply reply) implements Reply {}

        /** The reply to appends, with one outcome per item. */
        record Appends(List<PartitionId> partitions, List<Outcome<Appended>> outcomes) implements Reply {}
    }

    /** Decides an entry, from the buffer's position on. */
    public static Applied apply(DataGroupImage image, long term, long index, ByteBuffer entry) {
        try {
            return decide(image, term, index, entry);
        } catch (UnsupportedLevelException e) {
            throw e;
        } catch (RuntimeException e) {
            var refusal = new Rejection(Reason.INTERNAL, "entry " + index + " can't be applied and was skipped");
            return new Applied(image, List.of(), new Reply.Command(CommandReply.refused(refusal, index)), e);
        }
    }

    private static Applied decide(DataGroupImage image, long term, long index, ByteBuffer entry) {
        byte kind = entry.get();
        return switch (kind) {
            case AppendEntry.KIND -> append(image, Math.toIntExact(term), AppendEntry.read(entry));
            case COMMAND -> command(image, Math.toIntExact(term), index, readCommand(entry));
            default -> throw UnsupportedLevelException.of("the entry", "kind " + kind);
        };
    }

    private static DataCommand readCommand(ByteBuffer entry) {
        var json = new byte[entry.remaining()];
        entry.get(json);
        return RecordJson.readStored(json, DataCommand.class, "the entry");
    }

    /** Why an entry must not be proposed: it is malformed, or is a command above the group's feature level. */
    public static Optional<Rejection> problem(DataGroupImage image, ByteBuffer entry) {
        try {
            var _ = decide(image, 0, 0, entry.duplicate());
            var content = entry.duplicate();
            return content.get() == COMMAND ? levelRefusal(image, readCommand(content)) : Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(
                    new Rejection(Reason.INVALID_REQUEST, "not an entry of a data group: " + Causes.text(e)));
        }
    }

    /**
     * Refuses a command, or the origin of an append, that is above a data group's feature level. It can be tried again,
     * because a data group reaches a level shortly after the metadata.
     */
    public static Optional<Rejection> levelRefusal(DataGroupImage image, Object command) {
        return FeatureLevel.refusal(image.featureLevel(), command).map(text -> new Rejection(Reason.NOT_READY, text));
    }

    /**
     * Decides an append entry in its parsed form. A standalone node calls this directly, without encoding the entry.
     * Unlike {@link #apply}, it does not catch exceptions.
     */
    public static Applied append(DataGroupImage image, int term, AppendEntry entry) {
        var next = image;
        var effects = new ArrayList<LogEffect>(entry.items().size());
        var partitions = new ArrayList<PartitionId>(entry.items().size());
        var outcomes = new ArrayList<Outcome<Appended>>(entry.items().size());
        for (var item : entry.items()) {
            var partition = item.partition();
            var before = next.partition(partition);
            partitions.add(partition);
            var mirrored = item.origin() == AppendOrigin.MIRROR ? MirroredBatches.read(item.batches()) : null;
            var batches = mirrored == null ? item.batches() : mirrored.batches();
            var headers = BatchHeader.readAll(batches);
            var refusal = refusal(next, item, batches, headers);
            int leaderEpoch = next.generation(partition).leaderEpoch(term);
            if (mirrored != null && refusal == null) {
                var decided = mirrored.decide(partition, before, headers, leaderEpoch, effects);
                if (decided instanceof Outcome.Done<PartitionState>(var after)) {
                    next = next.with(partition, after);
                }
                outcomes.add(decided.map(after -> new Appended(
                        Math.max(before.endOffset(), after.startOffset()),
                        after.endOffset(),
                        -1,
                        after.startOffset(),
                        false)));
                continue;
            }
            var plan = refusal == null
                    ? before.producers().plan(headers, item.origin(), before.endOffset(), entry.nowMs())
                    : new Plan.Refused(refusal);
            outcomes.add(
                    switch (plan) {
                        case Plan.Refused(var rejection) -> new Outcome.Rejected<>(rejection);
                        case Plan.Duplicate(var base, var endExclusive) ->
                            Outcome.done(new Appended(base, endExclusive, -1, before.startOffset(), true));
                        case Plan.Append(var producers, var endExclusive) -> {
                            var after = new PartitionState(
                                    before.startOffset(), endExclusive, producers, false, null, before.lost());
                            next = next.with(partition, after);
                            effects.add(new LogEffect.Append(
                                    partition, item.batches(), headers, leaderEpoch, before, after));
                            yield Outcome.done(
                                    new Appended(before.endOffset(), endExclusive, -1, before.startOffset(), false));
                        }
                    });
        }
        return new Applied(next, effects, new Reply.Appends(partitions, outcomes), null);
    }

    /**
     * Whether this data group has released a partition. That includes a partition that the group has since forgotten,
     * because a delayed append can still arrive then.
     */
    private static boolean isHandedOver(DataGroupImage image, PartitionId id) {
        return image.has(id)
                ? image.partition(id).released()
                : image.topic(id.topicId())
                        .filter(placed -> id.partition() >= 0
                                && id.partition() < placed.topic().partitionCount()
                                && image.generation(id).number() > 0)
                        .isPresent();
    }

    private static @Nullable Rejection refusal(
            DataGroupImage image, AppendEntry.Item item, ByteBuffer batches, List<BatchHeader> headers) {
        var partition = item.partition();
        var tooNew = levelRefusal(image, item.origin());
        if (tooNew.isPresent()) {
            return tooNew.get();
        }
        if (isHandedOver(image, partition)) {
            return new Rejection(Reason.NOT_LEADER, "partition " + partition + " moves to another data group");
        }
        if (!image.has(partition)) {
            return new Rejection(Reason.UNKNOWN_PARTITION, "partition " + partition + " is not open");
        }

        // Writers have checked the metadata, so the origin and the topic disagree only while a promotion takes effect.
        boolean mirrored =
                image.topic(partition.topicId()).orElseThrow().topic().mirror() != null;
        if (mirrored != (item.origin() == AppendOrigin.MIRROR)) {
            return new Rejection(
                    Reason.NOT_READY,
                    "partition " + partition + (mirrored ? " is still mirrored" : " is not mirrored"));
        }
        for (var header : headers) {
            if (!header.isValid(batches)) {
                return new Rejection(Reason.CORRUPT_BATCH, "a batch has an invalid checksum or format");
            }
        }
        if (item.origin() == AppendOrigin.CONDITIONAL) {
            long expected = batches.getLong(batches.position());
            long end = image.partition(partition).endOffset();
            if (expected != end) {
                return new Rejection(
                        Reason.OFFSET_OUT_OF_RANGE, "the partition ends at " + end + ", not at " + expected);
            }
        }
        return null;
    }

    /**
     * Decides a command in its parsed form. A standalone node calls this directly, without encoding the command. Unlike
     * {@link #apply}, it does not catch exceptions.
     */
    public static Applied command(DataGroupImage image, long index, DataCommand command) {
        return command(image, 0, index, command);
    }

    private static Applied command(DataGroupImage image, int term, long index, DataCommand command) {
        var tooNew = levelRefusal(image, command);
        if (tooNew.isPresent()) {
            return done(image, List.of(), CommandReply.refused(tooNew.get(), index));
        }
        return switch (command) {
            case DataCommand.PlaceTopic(var topic, var metadataIndex) ->
                image.accepts(topic, metadataIndex)
                        ? done(
                                image.with(image.continued(topic), metadataIndex),
                                List.of(new LogEffect.Place(image.continued(topic))),
                                CommandReply.topic(topic, index))
                        : done(image, List.of(), CommandReply.topic(topic, index));
            case DataCommand.DropTopic(var id, var metadataIndex) -> {
                var placed = image.topic(id).filter(known -> known.metadataIndex() <= metadataIndex);
                yield placed.isPresent()
                        ? done(
                                image.without(id),
                                List.of(new LogEffect.Drop(placed.get().topic(), metadataIndex)),
                                CommandReply.value(0, index))
                        : done(image, List.of(), CommandReply.value(0, index));
            }
            case DataCommand.RaiseFeatureLevel(var level, var release) ->
                done(
                        FeatureLevel.supported(level, release) <= image.featureLevel() ? image : image.at(level),
                        List.of(),
                        CommandReply.value(level, index));
            case DataCommand.Trim trim -> trim(image, index, trim);
            case DataCommand.DiscardOffsets(var partition, var ranges) -> discard(image, index, partition, ranges);
            case DataCommand.Retain(var starts) -> retain(image, index, starts);
            case DataCommand.Release(var partitions) -> {
                var next = Handovers.release(image, partitions);
                yield done(
                        next,
                        List.of(new LogEffect.Release(
                                partitions.stream().filter(next::has).toList())),
                        new CommandReply(null, null, 0, index, DataSnapshot.released(next, partitions, term)));
            }
            case DataCommand.Adopt adopt ->
                Handovers.adopt(image, term, adopt)
                        .map(adoption -> done(adoption.image(), adoption.effects(), CommandReply.value(0, index)))
                        .orElseGet(() -> refused(
                                image,
                                index,
                                Reason.INVALID_REQUEST,
                                "the generation or the leader epoch of a partition would not rise"));
            case DataCommand.ForgetProducers(var before) -> changeProducers(image, index, all -> all.without(before));
            case DataCommand.ShrinkProducers shrink ->
                changeProducers(
                        image,
                        index,
                        all -> all.map(state -> state.shrunk(shrink.batchesMax(), shrink.lastSeenMsMax())));
        };
    }

    private static Applied changeProducers(DataGroupImage image, long index, UnaryOperator<Producers> change) {
        var next = image;
        for (var partition : image.partitions().toList()) {
            var state = next.partition(partition);
            next = next.with(partition, state.with(change.apply(state.producers())));
        }
        return done(next, List.of(), CommandReply.value(0, index));
    }

    private static Applied trim(DataGroupImage image, long index, DataCommand.Trim trim) {
        var partition = new PartitionId(trim.id(), trim.partition());
        if (isHandedOver(image, partition)) {
            return refused(image, index, Reason.NOT_READY, "partition " + partition + " moves to another data group");
        }
        if (!image.has(partition)) {
            return refused(image, index, Reason.UNKNOWN_PARTITION, "partition " + partition + " is not open");
        }
        var state = image.partition(partition);
        long before = trim.beforeOffset() == -1 ? state.endOffset() : trim.beforeOffset();
        if (before < 0 || before > state.endOffset()) {
            return refused(
                    image,
                    index,
                    Reason.OFFSET_OUT_OF_RANGE,
                    "offset " + before + " is not in " + state.startOffset() + " to " + state.endOffset());
        }
        var after = state.startingAt(before);
        return done(
                image.with(partition, after),
                List.of(new LogEffect.Trim(partition, after.startOffset())),
                CommandReply.value(after.startOffset(), index));
    }

    private static Applied discard(DataGroupImage image, long index, PartitionId partition, List<OffsetRange> ranges) {
        if (!image.has(partition) || image.partition(partition).released()) {
            return refused(image, index, Reason.NOT_READY, "partition " + partition + " is not in this data group now");
        }
        var after = image.partition(partition).losing(ranges);
        return done(
                image.with(partition, after),
                List.of(new LogEffect.DiscardOffsets(partition)),
                CommandReply.value(0, index));
    }

    private static Applied retain(DataGroupImage image, long index, List<DataCommand.Start> starts) {
        var next = image;
        var effects = new ArrayList<LogEffect>(starts.size());
        for (var start : starts) {
            var partition = new PartitionId(start.id(), start.partition());
            if (next.has(partition)) {
                var state = next.partition(partition);
                var after =
                        state.released() ? state : state.startingAt(Math.min(start.startOffset(), state.endOffset()));
                next = next.with(partition, after);
                effects.add(new LogEffect.Trim(partition, after.startOffset()));
            }
        }
        return done(next, effects, CommandReply.value(starts.size(), index));
    }

    private static Applied refused(DataGroupImage image, long index, Reason reason, String message) {
        return done(image, List.of(), CommandReply.refused(new Rejection(reason, message), index));
    }

    private static Applied done(DataGroupImage image, List<LogEffect> effects, CommandReply reply) {
        return new Applied(image, effects, new Reply.Command(reply), null);
    }
}
