package io.takhin.daemon.registry.validation;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.SchemaValidation;
import io.takhin.daemon.core.metadata.SchemaValidation.Demand;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.registry.api.RegistryStore;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.schema.format.Allowance.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks batches against the demands of their topic. Ids that this node knows are checked on the calling thread.
 * Decoding has threads of its own, and so has the confirmation that the registry lacks an id: another node may have
 * just acknowledged it. Thread-safe.
 */
public final class SchemaChecks {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaChecks.class);

    private static final long LOG_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int LOGGED_TOPICS_MAX = 1000;

    private final Supplier<RegistryStore> store;
    private final BatchFields fields;
    private final ObjIntConsumer<TopicId> violations;

    private final Decodings decodings;
    private final Map<TopicId, Long> logged = new ConcurrentHashMap<>();

    /**
     * Creates the checks.
     *
     * @param store may throw a {@link RegistryException} while the node starts
     * @param violations gets the number of records that violate the demands of a topic
     */
    public SchemaChecks(
            Supplier<RegistryStore> store,
            BatchFields fields,
            Decodings decodings,
            ObjIntConsumer<TopicId> violations) {
        this.store = store;
        this.fields = fields;
        this.decodings = decodings;
        this.violations = violations;
    }

    /** The refusal of some batches; empty if they may be appended. The buffer is read until the future completes. */
    public CompletableFuture<Optional<Rejection>> check(
            TopicState topic, SchemaValidation demands, ByteBuffer batches) {
        var check = new Check(topic, demands, batches);
        var quick = demands.key() == Demand.DECODE || demands.value() == Demand.DECODE
                ? Optional.<Inspection>empty()
                : check.quickly();
        return quick.isPresent()
                ? CompletableFuture.completedFuture(check.verdict(quick.get()))
                : CompletableFuture.supplyAsync(
                        check::thoroughly,
                        task -> Thread.ofVirtual().name("takhin-schema-check").start(task));
    }

    private final class Check {

        private final TopicState topic;
        private final SchemaValidation demands;
        private final ByteBuffer batches;

        Check(TopicState topic, SchemaValidation demands, ByteBuffer batches) {
            this.topic = topic;
            this.demands = demands;
            this.batches = batches.duplicate();
        }

        /** Empty if the result needs a wait, or much memory. */
        Optional<Inspection> quickly() {
            try {
                var image = store.get().recent();
                return image.isEmpty()
                        ? Optional.empty()
                        : Optional.of(inspect(image.get(), BatchFields.SMALL_BYTES))
                                .filter(found -> !found.hasForeignId());
            } catch (IOException | RegistryException e) {
                return Optional.empty();
            }
        }

        Optional<Rejection> thoroughly() {
            try {
                var recent = store.get().recent();
                var found = recent.isPresent() ? onCore(recent.get()) : null;
                return verdict(
                        found == null || found.hasForeignId()
                                ? onCore(store.get().current())
                                : found);
            } catch (RefusedException e) {
                return unchecked(
                        e.isBusy() ? Reason.NOT_READY : Reason.RECORD_TOO_LARGE,
                        "a batch for topic " + topic.name() + " can't be validated: " + e.getMessage());
            } catch (BatchFields.TooLargeException e) {
                return unchecked(Reason.RECORD_TOO_LARGE, e.getMessage());
            } catch (IOException e) {
                return unchecked(Reason.CORRUPT_BATCH, e.getMessage());
            } catch (RegistryException e) {
                return unchecked(
                        Reason.NOT_READY,
                        "the schemas of topic " + topic.name() + " can't be checked now. " + e.getMessage());
            }
        }

        private Optional<Rejection> unchecked(Reason reason, @Nullable String problem) {
            if (isDue(topic.id())) {
                LOG.atWarn()
                        .addKeyValue("topic", topic.name())
                        .addKeyValue("refused", demands.refuses())
                        .addKeyValue("reason", problem)
                        .log("The schemas of a batch could not be validated; this is logged once a minute");
            }
            return demands.refuses() ? Optional.of(new Rejection(reason, String.valueOf(problem))) : Optional.empty();
        }

        private Inspection onCore(RegistryImage image) throws IOException {
            return decodings.run(topic.id(), () -> inspect(image, BatchFields.BYTES_MAX));
        }

        private Inspection inspect(RegistryImage image, int bytesMax) throws IOException {
            var inspection = new Inspection(
                    topic.name(),
                    demands,
                    image,
                    version -> store.get()
                            .parsing(parser ->
                                    parser.parse(image, version.source()).payloads()));
            fields.read(batches, bytesMax, inspection);
            return inspection;
        }

        Optional<Rejection> verdict(Inspection found) {
            if (found.violations() == 0) {
                return Optional.empty();
            }
            violations.accept(topic.id(), found.violations());
            var rejection = found.rejection();
            if (isDue(topic.id())) {
                // The reason may quote a part of a record, which does not belong in a log.
                LOG.atWarn()
                        .addKeyValue("topic", topic.name())
                        .addKeyValue("refused", demands.refuses())
                        .addKeyValue(
                                "reason",
                                rejection.invalidRecords().getFirst().message().replaceFirst("(?s): .*", ""))
                        .log("Records violate the schema validation of a topic; this is logged once a minute");
            }
            return Optional.of(rejection).filter(_ -> demands.refuses());
        }
    }

    private boolean isDue(TopicId topic) {
        long now = System.nanoTime();
        var last = logged.get(topic);
        if (last != null && now - last < LOG_INTERVAL_NS) {
            return false;
        }
        if (logged.size() >= LOGGED_TOPICS_MAX) {
            logged.clear();
        }
        logged.put(topic, now);
        return true;
    }
}
