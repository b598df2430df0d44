package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

@Doc("A member of the cluster.")
public record NodeInfo(
        @Doc("Its id, which is also its Kafka broker id.") String id,

        @Doc("Its address for other nodes, HOST:PORT; empty on a standalone node.")
        String raft,

        @Doc("Its address for Kafka clients, HOST:PORT; empty if it has no listener for them.")
        String kafka,

        @Doc("Its address for admin clients, HOST:PORT.") String admin,
        @Doc("Whether it is a voter.") boolean voter,
        @Doc("Whether it is reachable.") boolean alive,
        @Doc("Its version; empty if unknown.") String version,

        @Doc("The newest feature level that it supports; 0 if unknown.")
        int featureLevel,

        @Doc("Its rack or zone; absent if it has none.") @Nullable
        String rack,

        @Doc("Addresses of its further Kafka listeners by name, HOST:PORT.")
        Map<String, String> listeners) {

    /** Sorts the listeners. */
    public NodeInfo {
        listeners = Collections.unmodifiableMap(new TreeMap<>(listeners));
    }
}
