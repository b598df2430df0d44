package io.takhin.cli.archive;

import java.nio.file.Path;

/**
 * A node of an archive. Its data contains its addresses, so they are fixed: no other test uses this loopback network or
 * these ports. Paths are relative to the top directory of the archive.
 *
 * @param name the name of its data directory, and of its configuration file
 */
record Node(String name, int id) {

    static final String NETWORK = "127.49.0.";

    static final Node STANDALONE = new Node("standalone", 9);

    static Node member(int id) {
        return new Node("node-" + id, id);
    }

    /** The node into which this backup is restored. */
    static Node restored(Backup backup) {
        return new Node("restored-" + backup.label(), backup == Backup.PLAIN ? 11 : 12);
    }

    /** Only the members of the cluster use TLS. All nodes demand a login. */
    boolean isMember() {
        return equals(member(id));
    }

    boolean isRestored() {
        return !isMember() && !equals(STANDALONE);
    }

    Path data() {
        return Path.of(name);
    }

    Path config() {
        return Path.of(name + ".yaml");
    }

    String socket() {
        return data().resolve("admin.sock").toAbsolutePath().toString();
    }

    String raft() {
        return NETWORK + id + ":4900";
    }

    String admin() {
        return NETWORK + id + ":4970";
    }

    String registry() {
        return NETWORK + id + ":4981";
    }

    String kafka() {
        return NETWORK + id + ":4992";
    }
}
