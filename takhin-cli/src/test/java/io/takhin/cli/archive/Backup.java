package io.takhin.cli.archive;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The backups of the cluster in an archive. */
enum Backup {
    /** Made by {@code takhin backup create}. */
    PLAIN("plain.zip"),

    /** The continuous backup, with the restore points of the cluster's whole history. */
    ENCRYPTED("encrypted", "--key-file", "secrets/backup.key");

    private final String location;
    private final String options;

    Backup(String location, String... options) {
        this.location = location;
        this.options = String.join(" ", options);
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The backup as the arguments of a command. */
    String arguments() {
        return (location + " " + options).strip();
    }

    /** Restores the newest restore point into a new node, and starts that without waiting. */
    Node restore(Nodes nodes) {
        var node = Node.restored(this);
        Takhin.run("backup restore %s --config %s --id %d --data-dir %s --raft %s"
                .formatted(arguments(), node.config(), node.id(), node.data(), node.raft()));
        nodes.start(node);
        return node;
    }

    static List<Node> restoreAll(Nodes nodes) {
        var restored = Stream.of(values()).map(backup -> backup.restore(nodes)).toList();
        restored.forEach(nodes::awaitReady);
        return restored;
    }
}
