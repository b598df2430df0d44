package io.takhin.daemon.registry.validation;

import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.SchemaValidation;
import io.takhin.daemon.core.metadata.SchemaValidation.Demand;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.Version;
import io.takhin.schema.format.Allowance;
import io.takhin.schema.format.PayloadFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Checks the records of one append against one state of the registry. Used by one thread. */
final class Inspection implements Consumer<BatchFields.Fields> {

    private static final int LISTED_MAX = 100;
    private static final int RECORD_STEPS = 100;

    private final Allowance allowance = Allowance.current();
    private final RegistryImage image;
    private final Function<Version, PayloadFormat> formats;
    private final Part key;
    private final Part value;
    private final List<Rejection.InvalidRecord> listed = new ArrayList<>();
    private int violations;
    private boolean foreignId;

    /** Takes a function that parses a schema, and may throw a {@link RegistryException}. */
    Inspection(String topic, SchemaValidation demands, RegistryImage image, Function<Version, PayloadFormat> formats) {
        this.image = image;
        this.formats = formats;
        this.key = new Part("key", topic, demands.key());
        this.value = new Part("value", topic, demands.value());
    }

    @Override
    public void accept(BatchFields.Fields record) {
        allowance.work(RECORD_STEPS);
        var problem = key.problem(record.key());
        if (problem == null) {
            problem = value.problem(record.value());
        }
        if (problem != null && violations++ < LISTED_MAX) {
            listed.add(new Rejection.InvalidRecord(record.index(), problem));
        }
    }

    /** The number of records that violate a demand. */
    int violations() {
        return violations;
    }

    /** Whether a record names a schema that a later state of the registry may have in the subject. */
    boolean hasForeignId() {
        return foreignId;
    }

    /** The refusal, if there are violations. */
    Rejection rejection() {
        var first = listed.getFirst();
        return new Rejection(
                Rejection.Reason.INVALID_RECORD,
                "record " + first.index() + " of the batch: " + first.message(),
                listed);
    }

    /** The keys or the values. */
    private final class Part {

        private final String name;
        private final String topic;
        private final Demand demand;
        private final Map<Integer, PayloadFormat> parsed = new HashMap<>();

        /** The last id that was valid; 0 before. */
        private int valid;

        Part(String name, String topic, Demand demand) {
            this.name = name;
            this.topic = topic;
            this.demand = demand;
        }

        @Nullable
        String problem(BatchFields.Field field) {
            if (demand == Demand.NONE
                    || field.size() < 0
                    || (demand == Demand.ID && valid > 0 && field.hasPrefix(valid))) {
                return null;
            }
            var subject = topic + "-" + name;
            var id = field.id();
            if (id == null) {
                return "the " + name + " has no schema id, and topic " + topic + " demands one of subject " + subject;
            }
            var number = image.idOf(id);
            var version = number.flatMap(known -> image.use(known, subject)).orElse(null);
            if (version == null || version.deleted()) {
                foreignId = true;
                return "the " + name + " has " + id.text() + ", which "
                        + (number.isEmpty()
                                ? "is not in this cluster's registry"
                                : version == null
                                        ? "is not a version of subject " + subject
                                        : "was deleted from subject " + subject);
            }
            valid = version.id();
            return demand == Demand.DECODE ? mismatch(field, id, version) : null;
        }

        private @Nullable String mismatch(BatchFields.Field field, SchemaId id, Version version) {
            allowance.hold(field.size());
            try {
                parsed.computeIfAbsent(version.id(), _ -> formats.apply(version))
                        .check(field.frame(), id.prefixBytes());
                return null;
            } catch (IllegalArgumentException e) {
                return "the " + name + " does not match its " + id.text() + ": " + e.getMessage();
            } catch (RegistryException e) {
                if (e.code() != Code.INVALID_SCHEMA) {
                    throw e;
                }
                return "the " + name + " has " + id.text() + ", which can't be used to decode. " + e.getMessage();
            }
        }
    }
}
