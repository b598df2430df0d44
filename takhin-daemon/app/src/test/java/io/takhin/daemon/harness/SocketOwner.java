package io.takhin.daemon.harness;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds out which processes made loopback connections, as Linux tells in {@code /proc}. A call takes tens of ms. */
final class SocketOwner {

    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final int INODE = 9;

    private SocketOwner() {}

    /**
     * The key of the process at the other end of each accepted connection; omits those that are closed or of no such
     * process.
     */
    static Map<Socket, Integer> of(Collection<Socket> accepted, Map<Integer, Long> pids) {
        var byPorts = new HashMap<String, Socket>();
        accepted.forEach(
                socket -> byPorts.put(":%04X:%04X".formatted(socket.getPort(), socket.getLocalPort()), socket));
        var byInode = new HashMap<String, Socket>();
        // Java uses IPv6 sockets wherever it can.
        for (var table : List.of("/proc/net/tcp6", "/proc/net/tcp")) {
            if (byInode.isEmpty()) {
                findInodes(Path.of(table), byPorts, byInode);
            }
        }
        var owners = new HashMap<Socket, Integer>();
        pids.forEach((key, pid) -> {
            try (var files = Files.newDirectoryStream(Path.of("/proc", String.valueOf(pid), "fd"))) {
                for (var each = files.iterator(); owners.size() < byInode.size() && each.hasNext(); ) {
                    var socket = byInode.get(target(each.next()));
                    if (socket != null) {
                        owners.put(socket, key);
                    }
                }
            } catch (IOException | DirectoryIteratorException e) {
                // It has ended.
            }
        });
        return owners;
    }

    private static void findInodes(Path table, Map<String, Socket> byPorts, Map<String, Socket> byInode) {
        try (var lines = Files.newBufferedReader(table)) {
            for (String line; byInode.size() < byPorts.size() && (line = lines.readLine()) != null; ) {
                // The columns are: number, local address:port, remote address:port. Splitting every line would be slow.
                int local = line.indexOf(':', line.indexOf(':') + 1);
                int remote = line.indexOf(':', local + 1);
                var socket = local < 0
                        ? null
                        : byPorts.get(line.substring(local, local + 5) + line.substring(remote, remote + 5));
                if (socket != null) {
                    byInode.put("socket:[" + SPACES.split(line.strip(), -1)[INODE] + "]", socket);
                }
            }
        } catch (IOException e) {
            // The kernel does not have this protocol.
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            // Closed in between.
            return "";
        }
    }
}
