package io.takhin.cli.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the files that the operator of a new archive has: configurations, secrets, contexts, logins and exports. */
final class UserFiles {

    /** The command lines that use the contexts, the login and the token. */
    static final List<String> QUESTIONS = List.of(
            "context list",
            "context show production",
            "context show script",
            "user list --context production -o name",
            "topic list --context script -o name");

    private UserFiles() {}

    static void writeSecret(String name, String content) throws IOException {
        var file = Files.createDirectories(Path.of("secrets")).resolve(name);
        Files.writeString(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    static void writeBackupKey() throws IOException {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        writeSecret("backup.key", HexFormat.of().formatHex(key) + "\n");
    }

    /** The timeouts are long, so that a slow machine changes neither members, transactions nor leaders. */
    static void writeConfig(Node node) throws IOException {
        var config = """
            node: {id: %d, dataDir: %s, rack: rack-%1$d}
            kafka: {listen: "%s", protocol: %s}
            admin: {listen: "%s"}
            schemaRegistry: {listen: "%s"}
            groups:
              initialRebalanceDelay: 0s
              assignmentInterval: 0s
              sessionTimeout: 1h
              offsetsPartitions: 3
              shareStatePartitions: 2
            transactions: {partitions: 2}
            storage: {cleanerInterval: 2s, maxTransactionTimeout: 1d, freeSpaceReserve: 16MiB}
            logging: {format: text}
            """.formatted(
                        node.id(),
                        node.data(),
                        node.kafka(),
                        node.isMember() ? "sasl-ssl" : "sasl-plaintext",
                        node.admin(),
                        node.registry());
        if (!node.equals(Node.STANDALONE)) {
            config += "raft: {enabled: true, listen: \"%s\", dataGroups: 2, electionTimeout: 3s}\n"
                    .formatted(node.raft());
        }
        if (node.isMember()) {
            config += "backup: {keyFile: secrets/backup.key, interval: 15s}\n";
        }
        Files.writeString(node.config(), config);
    }

    /** Logs in, and adds a context that uses the login and one that uses a token. */
    static void logIn(List<Node> members) throws IOException {
        var addresses = members.stream().map(Node::admin).collect(Collectors.joining(","));
        writeSecret("shop.token", Takhin.on(members.getFirst(), "token create --user shop"));
        Takhin.run("context add production --protected --use --bootstrap " + addresses);
        Takhin.run("context add script --ca secrets/ca.pem --token-file secrets/shop.token --bootstrap " + addresses);
        logInAgain();
    }

    static void logInAgain() {
        Takhin.run(
                "login ops --ca secrets/ca.pem --password-file - --confirm-context production",
                Clients.password("ops"));
    }

    static Path export(String view) {
        return Path.of(view + "-export.yaml");
    }
}
