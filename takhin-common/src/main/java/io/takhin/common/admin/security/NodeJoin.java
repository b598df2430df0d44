package io.takhin.common.admin.security;

import io.takhin.common.json.Doc;
import java.util.Map;

/** Method security.join. */
public final class NodeJoin {

    private NodeJoin() {}

    @Doc("A new node with its token.")
    public record Request(
            @Doc("The token's id.") String token,
            @Doc("The token's secret part.") String secret,
            @Doc("The node's id.") int nodeId,
            @Doc("Its Raft address, HOST:PORT.") String address,

            @Doc("Its public key, X.509 SubjectPublicKeyInfo.")
            byte[] publicKey,

            @Doc("Its Kafka listeners, which must match those of the members.")
            Listeners listeners) {

        /** Omits the secret. */
        @Override
        public String toString() {
            return "join of node " + nodeId;
        }
    }

    @Doc("The Kafka listeners of a new node.")
    public record Listeners(
            @Doc("The advertised address of the default listener, HOST:PORT.")
            String kafka,

            @Doc("Those of further listeners, by name.") Map<String, String> further,

            @Doc("The security settings of each listener, by name, as nodes describe them.")
            Map<String, String> security) {}

    @Doc("The certificate of a new node. The cluster adds the node as a voter as soon as it answers.")
    public record Reply(
            @Doc("The node's certificate and the CA's, PEM.")
            String certificates) {}
}
