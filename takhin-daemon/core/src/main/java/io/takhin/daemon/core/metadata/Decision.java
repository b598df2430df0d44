package io.takhin.daemon.core.metadata;

import io.takhin.daemon.core.Rejection;
import java.util.List;

/** The result of {@link MetadataMachine#decide}. */
public sealed interface Decision {

    /** Accepted: these events apply, in this order; none if the state is already as requested. */
    record Accepted(List<MetadataEvent> events) implements Decision {
        /** Copies the list. */
        public Accepted {
            events = List.copyOf(events);
        }
    }

    /** Rejected; nothing changes. */
    record Rejected(Rejection rejection) implements Decision {}

    /** Shorthand for an accepted command. */
    static Decision accept(MetadataEvent... events) {
        return new Accepted(List.of(events));
    }

    /** Shorthand for a rejected command. */
    static Decision reject(Rejection.Reason reason, String message) {
        return new Rejected(new Rejection(reason, message));
    }
}
