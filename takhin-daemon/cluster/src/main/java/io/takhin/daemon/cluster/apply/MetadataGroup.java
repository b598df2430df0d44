package io.takhin.daemon.cluster.apply;

import io.takhin.common.error.Causes;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.MirrorChange;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.replica.LevelMark;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.TopicConfigRules;
import io.takhin.daemon.port.metadata.MetadataStore;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metadata group: each entry is a command that {@link MetadataMachine} decides. */
public final class MetadataGroup implements ClusterMachine {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataGroup.class);

    private final MetadataStore store;
    private final TopicConfigRules rules;
    private final FaultHandler faults;
    private final List<Consumer<MetadataImage>> listeners = new CopyOnWriteArrayList<>();
    /** Whether the store has the same state as {@link #newest}. */
    private boolean isStored = true;

    private volatile At newest = new At(0, MetadataImage.EMPTY);

    /**
     * An image with its log index.
     *
     * @param index the last entry in it
     */
    public record At(long index, MetadataImage image) {}

    /**
     * The body of a snapshot.
     *
     * @param featureLevel the level that it needs
     * @param events the events that create the image from an empty one
     */
    record Content(int featureLevel, List<MetadataEvent> events) {
        static Content of(MetadataImage image) {
            return new Content(image.featureLevel(), image.asEvents());
        }
    }

    /**
     * Uses an open store. Its content is used only if it matches the snapshot. The rules get the topic defaults of each
     * new image.
     */
    public MetadataGroup(MetadataStore store, TopicConfigRules rules, FaultHandler faults) {
        this.store = store;
        this.rules = rules;
        this.faults = faults;
        listeners.add(image -> rules.useDefaultsIn(image.control()));
    }

    /** The newest image. Thread-safe. */
    public At newest() {
        return newest;
    }

    /** Passes each new image to a listener, on the thread that applies entries. */
    public Subscription subscribe(Consumer<MetadataImage> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** The log format of a command. */
    public static ByteBuffer toBytes(MetadataCommand command) {
        return ByteBuffer.wrap(RecordJson.toBytes(command));
    }

    @Override
    public Optional<Rejection> problem(ByteBuffer entry) {
        try {
            var command = read(entry.duplicate());
            MetadataMachine.decide(newest.image, command);
            return FeatureLevel.refusal(newest.image.featureLevel(), command)
                    .map(problem -> new Rejection(Reason.INVALID_REQUEST, problem))
                    .or(() -> configProblem(command).map(problem -> new Rejection(Reason.INVALID_CONFIG, problem)));
        } catch (RuntimeException e) {
            return Optional.of(new Rejection(Reason.INVALID_REQUEST, "not a command: " + Causes.text(e)));
        }
    }

    private Optional<String> configProblem(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.FormatCluster format -> rules.problem(rules.topicDefaults(format.configs()));
            case MetadataCommand.CreateTopic create -> rules.problem(create.configs());
            case MetadataCommand.AlterConfigs alter ->
                newest.image.topic(alter.id()).flatMap(topic -> {
                    var configs = new TreeMap<>(topic.configs());
                    configs.putAll(alter.set());
                    alter.remove().forEach(configs::remove);
                    return rules.problem(configs);
                });
            case MetadataCommand.AlterNodeConfigs alter -> rules.problem(rules.topicDefaults(alter.set()));
            default -> Optional.empty();
        };
    }

    private static MetadataCommand read(ByteBuffer entry) {
        var json = new byte[entry.remaining()];
        entry.get(json);
        return RecordJson.readStored(json, MetadataCommand.class, "the entry");
    }

    @Override
    public byte[] apply(long term, long index, ByteBuffer entry) {
        var before = newest.image;
        CommandReply reply;
        try {
            var command = read(entry);
            reply = switch (MetadataMachine.decide(before, command)) {
                case Decision.Accepted(var events) -> {
                    var after = before.with(events);
                    var accepted = accepted(command, before, after, index);
                    publish(index, events, after);
                    yield accepted;
                }
                case Decision.Rejected(var rejection) -> {
                    publish(index, List.of(), before);
                    yield CommandReply.refused(rejection, index);
                }
            };
        } catch (UnsupportedLevelException e) {
            throw e;
        } catch (RuntimeException e) {
            publish(index, List.of(), before);
            faults.entrySkipped("metadata", index, e);
            reply = CommandReply.refused(
                    new Rejection(Reason.INTERNAL, "entry " + index + " can't be applied and was skipped"), index);
        }
        return RecordJson.toBytes(reply);
    }

    /** Stores and publishes the new image. A failure here concerns only this node and does not change the decision. */
    private void publish(long index, List<MetadataEvent> events, MetadataImage after) {
        newest = new At(index, after);
        try {
            if (isStored) {
                store.apply(index, events);
            } else {
                store.reset(index, after);
                isStored = true;
            }
        } catch (RuntimeException e) {
            // The store is disposable: the next entry or the next start writes it again.
            isStored = false;
            LOG.atError().addKeyValue("index", index).setCause(e).log("The metadata store could not be updated");
        }
        if (!events.isEmpty()) {
            listeners.forEach(listener -> notifyListener(listener, after));
        }
    }

    private static void notifyListener(Consumer<MetadataImage> listener, MetadataImage image) {
        try {
            listener.accept(image);
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("A listener failed to handle a metadata change");
        }
    }

    private CommandReply accepted(MetadataCommand command, MetadataImage before, MetadataImage after, long index) {
        return switch (command) {
            case MetadataCommand.CreateTopic create ->
                CommandReply.topic(after.topic(create.id()).orElse(null), index);
            case MetadataCommand.AddPartitions add ->
                CommandReply.topic(after.topic(add.id()).orElse(null), index);
            case MetadataCommand.AlterConfigs alter ->
                CommandReply.topic(after.topic(alter.id()).orElse(null), index);
            case MetadataCommand.DeleteTopic delete ->
                CommandReply.topic(before.topic(delete.id()).orElse(null), index);
            case MetadataCommand.AllocateProducerIds allocate -> CommandReply.value(before.nextProducerId(), index);
            case MetadataCommand.RaiseFeatureLevel raise -> CommandReply.value(after.featureLevel(), index);
            case MetadataCommand.FormatCluster format -> CommandReply.value(format.dataGroups(), index);
            case MetadataCommand.ChangeMirror(MirrorChange.Promote promote) ->
                CommandReply.topic(after.topic(promote.topic()).orElse(null), index);
            case MetadataCommand.ChangeMirror(MirrorChange.DeleteCopy delete) ->
                CommandReply.topic(before.topic(delete.topic()).orElse(null), index);
            default -> CommandReply.value(0, index);
        };
    }

    @Override
    public boolean isWhole() {
        return true;
    }

    @Override
    public void recover(History history) {
        // A snapshot does not depend on other files.
    }

    @Override
    public Captured capture() {
        var image = newest.image;
        return new Captured() {
            @Override
            public void flush() {
                // The body is the complete state; the store is disposable.
            }

            @Override
            public byte[] body() {
                return RecordJson.toBytes(Content.of(image));
            }

            @Override
            public void durable() {
                // No other files belong to the previous snapshot, so there is nothing to delete.
            }
        };
    }

    /**
     * Starts from the newest snapshot. After a clean shutdown the store already has its image; otherwise the store is
     * rebuilt.
     */
    public void resume(Snapshot snapshot) {
        long index = snapshot.at().index();
        if (store.matches(index, snapshot.checksum())) {
            var image = store.image();
            newest = new At(index, image);
            listeners.forEach(listener -> notifyListener(listener, image));
            LOG.atInfo().addKeyValue("index", index).log("Using the stored metadata, which matches the snapshot");
        } else {
            LOG.atInfo().addKeyValue("index", index).log("Rebuilding the stored metadata from the snapshot");
            load(index, snapshot.body());
        }
    }

    /** Allows the next start to use the store if nothing was applied after this snapshot. */
    public void suspend(Snapshot snapshot) {
        long index = snapshot.at().index();
        if (isStored && newest.index <= index) {
            store.matchSnapshot(index, snapshot.checksum());
        }
    }

    /** Resets the state to empty: without a snapshot, everything is replayed from the log. */
    public void clear() {
        if (store.appliedIndex() != 0 || !store.image().equals(MetadataImage.EMPTY)) {
            store.reset(0, MetadataImage.EMPTY);
        }
    }

    /**
     * Returns the image after an entry, without storing it. Returns {@code image} unchanged if the entry is refused or
     * invalid.
     *
     * @throws UnsupportedLevelException if the entry is of a newer release
     */
    public static MetadataImage after(MetadataImage image, ByteBuffer entry) {
        try {
            return MetadataMachine.decide(image, read(entry.duplicate())) instanceof Decision.Accepted(var events)
                    ? image.with(events)
                    : image;
        } catch (UnsupportedLevelException e) {
            throw e;
        } catch (RuntimeException e) {
            return image;
        }
    }

    /** The metadata in the body of a snapshot. */
    public static MetadataImage imageOf(byte[] body) {
        LevelMark.check(body);
        return MetadataImage.EMPTY.with(RecordJson.readStored(body, Content.class, "the snapshot of the metadata")
                .events());
    }

    @Override
    public void load(long index, byte[] body) {
        var image = imageOf(body);
        if (store.appliedIndex() != index || !store.image().equals(image)) {
            store.reset(index, image);
        }
        newest = new At(index, image);
        listeners.forEach(listener -> notifyListener(listener, image));
    }

    @Override
    public void install(long index, byte[] body, Source leader) {
        load(index, body);
    }

    @Override
    public void abandonInstall() {
        // The state is replaced at once, so an installation is never incomplete.
    }

    @Override
    public byte[] answer(ByteBuffer query) throws IOException {
        throw new IOException("the metadata group has no requests of its own");
    }
}
