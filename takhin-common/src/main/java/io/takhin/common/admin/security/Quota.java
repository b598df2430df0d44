package io.takhin.common.admin.security;

import io.takhin.common.json.Doc;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

@Doc("Limits on what clients can use of each node. Of the quotas of a client the most specific one applies.")
public record Quota(
        @Doc("The user's name; `*` for users without their own quota. If absent: any user.") @Nullable
        String user,

        @Doc("The client id; `*` for those without their own quota. If absent: any.") @Nullable
        String clientId,

        @Doc("The IP address; `*` for those without their own quota. Only for connection_creation_rate.") @Nullable
        String address,

        @Doc("Limits by Kafka's names: producer_byte_rate and consumer_byte_rate in bytes per second,"
                + " request_percentage of a core, controller_mutation_rate in partitions per second,"
                + " connection_creation_rate in connections per second.")
        Map<String, Double> limits) {

    /** The name that stands for all users, client ids or addresses without their own quota. */
    public static final String OTHERS = "*";

    /** Copies the map. */
    public Quota {
        limits = Collections.unmodifiableSortedMap(new TreeMap<>(limits));
    }
}
