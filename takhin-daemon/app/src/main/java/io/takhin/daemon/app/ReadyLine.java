package io.takhin.daemon.app;

import io.takhin.common.json.Doc;
import io.takhin.common.json.RecordJson;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

@Doc("The output once the daemon serves clients.")
record ReadyLine(
        @Doc("The version of this output.") String schemaVersion,
        @Doc("The daemon's version.") String version,
        @Doc("Its id.") String nodeId,
        @Doc("The cluster's id.") String clusterId,
        @Doc("Its address for Kafka clients, HOST:PORT.") String kafka,
        @Doc("Its address for admin clients, HOST:PORT.") String admin,

        @Doc("The address of its schema registry, HOST:PORT; absent if that is off.") @Nullable
        String schemaRegistry,

        @Doc("Its data directory.") String dataDir) {

    String text(boolean json) {
        return json
                ? new String(RecordJson.toBytes(this), StandardCharsets.UTF_8)
                : "takhin " + version + " is ready: kafka " + kafka + ", admin " + admin
                        + (schemaRegistry == null ? "" : ", schema registry " + schemaRegistry) + ", node " + nodeId
                        + ", cluster " + clusterId + ", data " + dataDir;
    }
}
