package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.daemon.resilience.UpgradeClients;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/** Secures a cluster, and changes its users and ACLs. Each node must enforce each change. */
final class UserChanges {

    static final Map<String, String> SETTINGS =
            Map.of("TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext", "TAKHIN_KAFKA_SASL_MECHANISMS", "SCRAM-SHA-256");

    private static final String APPLICATION = "shop";
    private static final String PASSWORD = "a long enough password";

    private final MixedCluster cluster;
    private int guests;

    /** Requires TLS between the nodes, enforces permissions, and creates the user of the applications. */
    UserChanges(MixedCluster cluster) {
        this.cluster = cluster;
        cluster.run(1, "security enable --yes");
        create(1, APPLICATION);
        for (var type : List.of("topic", "subject")) {
            cluster.run(1, "acl allow shop all shop- --prefix --type " + type);
        }
        for (var type : List.of("group", "transactional-id")) {
            cluster.run(1, "acl allow shop all * --type " + type);
        }
        create(1, guest());
        MixedCluster.IDS.forEach(id -> awaitTopics(id, guest(), Optional.of(Set.of())));
    }

    /** The settings of the applications' Kafka clients. */
    Map<String, Object> connection() {
        return connection(cluster.nodes().bootstrap(), APPLICATION);
    }

    /** The header of the applications' requests to the schema registry. */
    String[] authorization() {
        var login = (APPLICATION + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        return new String[] {"Authorization", "Basic " + Base64.getEncoder().encodeToString(login)};
    }

    /** Replaces the guest by one who may see a single topic. */
    void change(int through) {
        var deleted = guest();
        guests++;
        create(through, guest());
        cluster.run(through, "acl allow " + guest() + " read " + UpgradeClients.ORDERS);
        cluster.run(through, "user delete " + deleted + " --yes");
        for (int id : MixedCluster.IDS) {
            awaitTopics(id, guest(), Optional.of(Set.of(UpgradeClients.ORDERS)));
            awaitTopics(id, deleted, Optional.empty());
            var status = cluster.call(id, SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request());
            assertEquals(SecurityStatus.NodeTls.REQUIRED, status.nodeTls());
            assertTrue(Files.exists(cluster.nodes().data(id).resolve("tls-required")));
        }
    }

    private String guest() {
        return "guest-" + guests;
    }

    private void create(int through, String user) {
        cluster.run(through, "user create " + user + " --password-file -", PASSWORD);
    }

    private void awaitTopics(int id, String user, Optional<Set<String>> expected) {
        cluster.nodes()
                .await(
                        () -> user + " sees " + topics(id, user) + " at node " + id + " of " + cluster,
                        () -> topics(id, user).equals(expected));
    }

    /** The topics that a user sees after logging in at a node; empty if the login is refused. */
    private Optional<Set<String>> topics(int id, String user) {
        try (var admin = Admin.create(connection(cluster.nodes().kafka(id), user))) {
            return Optional.of(admin.listTopics()
                    .names()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof SaslAuthenticationException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static Map<String, Object> connection(String bootstrap, String user) {
        return Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, PASSWORD));
    }
}
