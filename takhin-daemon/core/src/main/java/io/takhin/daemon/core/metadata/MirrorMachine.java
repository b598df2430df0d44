package io.takhin.daemon.core.metadata;

import io.takhin.common.admin.mirror.MirrorAlter;
import io.takhin.common.config.Limit;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.Rejection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides changes of mirrors. Pure, like {@link MetadataMachine}. */
final class MirrorMachine {

    @Limit(of = "Mirrors of a cluster", value = "refused as invalid")
    private static final int MIRRORS_MAX = 16;

    @Limit(of = "Addresses, certificates and expressions of a mirror together, in bytes", value = "refused as invalid")
    private static final int SETTINGS_BYTES_MAX = 512 << 10;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private MirrorMachine() {}

    static Decision decide(MetadataImage image, MirrorChange change) {
        var known = image.control().mirror(change.name());
        return switch (change) {
            case MirrorChange.Create create -> create(image, create, known);
            case MirrorChange.Alter(var request) -> of(change, known, mirror -> store(image, altered(mirror, request)));
            case MirrorChange.Stop stop -> of(change, known, mirror -> stop(image, mirror, stop.stops()));
            case MirrorChange.Promote(var name, var id, var ends)
            when name.equals(MirrorLink.RESTORE.mirror()) ->
                TopicDecisions.ofStableTopic(
                        image,
                        id,
                        topic -> topic.isMirroredBy(name)
                                ? Decision.accept(new MetadataEvent.TopicPromoted(id))
                                : Decision.accept());
            case MirrorChange.Promote promote ->
                of(change, known, mirror -> promote(image, mirror, promote.topic(), promote.ends()));
            case MirrorChange.DeleteCopy delete ->
                of(change, known, mirror -> deleteCopy(image, mirror, delete.topic()));
            case MirrorChange.Delete _ ->
                known.map(mirror -> delete(image, mirror)).orElseGet(Decision::accept);
        };
    }

    /** Whether a mirror may create a topic of this name now. */
    static boolean mayCreate(MetadataImage image, MirrorLink link, String topic) {
        if (link.equals(MirrorLink.RESTORE)) {
            return !TopicNames.isInternal(topic);
        }
        return image.control()
                .mirror(link.mirror())
                .filter(mirror ->
                        !mirror.paused() && !mirror.promoted().contains(topic) && !TopicNames.isInternal(topic))
                .isPresent();
    }

    private static Decision of(MirrorChange change, Optional<Mirror> known, Function<Mirror, Decision> decide) {
        return known.map(decide).orElseGet(() -> invalid("there is no mirror " + change.name()));
    }

    private static Decision create(MetadataImage image, MirrorChange.Create create, Optional<Mirror> known) {
        if (known.isPresent()) {
            return known.get().source().equals(create.source())
                            && known.get().settings().equals(create.settings())
                    ? Decision.accept()
                    : invalid("mirror " + create.name() + " exists with other settings");
        }
        if (!NAME.matcher(create.name()).matches()) {
            return invalid("invalid name of a mirror: expected up to 64 letters, digits, '.', '_' and '-'");
        }
        if (image.control().allMirrors().size() >= MIRRORS_MAX) {
            return invalid("a cluster has at most " + MIRRORS_MAX + " mirrors");
        }
        return store(
                image,
                new Mirror(
                        create.name(),
                        create.source(),
                        create.sourceClusterId(),
                        create.settings(),
                        false,
                        List.of(),
                        List.of(),
                        null));
    }

    private static Mirror altered(Mirror mirror, MirrorAlter.Request request) {

        boolean resumed = Boolean.FALSE.equals(request.paused());
        return new Mirror(
                mirror.name(),
                Objects.requireNonNullElse(request.source(), mirror.source()),
                mirror.sourceClusterId(),
                request.applyTo(mirror.settings()),
                Objects.requireNonNullElse(request.paused(), mirror.paused()),
                mirror.promoted(),
                mirror.stops().stream()
                        .filter(stop -> !resumed || stop.cause() != MirrorStop.Cause.INVALID_BATCH)
                        .toList(),
                mirror.promotedEnds());
    }

    private static Decision stop(MetadataImage image, Mirror mirror, List<MirrorStop> stops) {
        var seen = new HashSet<PartitionId>();
        return store(
                image,
                mirror.with(Stream.concat(mirror.stops().stream(), stops.stream())
                        .filter(stop -> image.groupOf(stop.id()).isPresent() && seen.add(stop.id()))
                        .filter(stop -> image.topic(stop.topic()).orElseThrow().isMirroredBy(mirror.name()))
                        .toList()));
    }

    private static Decision promote(MetadataImage image, Mirror mirror, TopicId id, @Nullable Long ends) {
        return TopicDecisions.ofStableTopic(image, id, topic -> {
            if (!topic.isMirroredBy(mirror.name())) {
                return mirror.promoted().contains(topic.name())
                        ? Decision.accept()
                        : invalid("mirror " + mirror.name() + " does not copy topic " + topic.name());
            }
            var next = mirror.promoting(topic, ends);
            return Decision.accept(
                    new MetadataEvent.TopicPromoted(id),
                    new MetadataEvent.ControlReplaced(image.control().withMirror(mirror.name(), next)));
        });
    }

    private static Decision deleteCopy(MetadataImage image, Mirror mirror, TopicId id) {
        boolean follows = mirror.settings().deletions() && !mirror.paused();
        return follows
                        && image.topic(id)
                                .filter(topic -> topic.isMirroredBy(mirror.name()))
                                .isPresent()
                ? ReassignmentMachine.delete(image, id)
                : invalid("mirror " + mirror.name() + " no longer follows the deletion of this topic");
    }

    private static Decision delete(MetadataImage image, Mirror mirror) {
        var topics = image.topicsOf(mirror);
        return topics.isEmpty()
                ? Decision.accept(
                        new MetadataEvent.ControlReplaced(image.control().withMirror(mirror.name(), null)))
                : Decision.reject(
                        Rejection.Reason.POLICY_VIOLATION,
                        "mirror " + mirror.name() + " still copies "
                                + topics.getFirst().name()
                                + (topics.size() == 1 ? "" : " and " + (topics.size() - 1) + " more")
                                + ": promote its topics, or delete them with --delete-topics");
    }

    private static Decision store(MetadataImage image, Mirror mirror) {
        if (RecordJson.toBytes(mirror.source()).length + RecordJson.toBytes(mirror.settings()).length
                > SETTINGS_BYTES_MAX) {
            return invalid("the settings of a mirror have at most " + SETTINGS_BYTES_MAX + " bytes");
        }
        var next = image.control().withMirror(mirror.name(), mirror);
        return next.equals(image.control())
                ? Decision.accept()
                : Decision.accept(new MetadataEvent.ControlReplaced(next));
    }

    private static Decision invalid(String message) {
        return Decision.reject(Rejection.Reason.INVALID_REQUEST, message);
    }
}
