package io.takhin.daemon.admin.http;

import io.takhin.common.http.UnixTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import jdk.net.ExtendedSocketOptions;

/**
 * The UNIX socket for operators on this machine. File permissions control who can connect, and the kernel reports the
 * user.
 */
final class LocalSocket {

    /** Maximum length of the path in Linux, in bytes. */
    private static final int PATH_BYTES_MAX = 107;

    private LocalSocket() {}

    /** Whether a path is short enough for a socket. */
    static boolean fits(Path path) {
        return path.toString().getBytes(StandardCharsets.UTF_8).length <= PATH_BYTES_MAX;
    }

    /**
     * Listens at a path. Replaces a socket that a killed process left.
     *
     * @throws FileAlreadyExistsException if the path is a file, directory or link, which is kept
     */
    static ServerSocketChannel listen(Path path, int backlog) throws IOException {
        var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .isOther()) {
                    throw new FileAlreadyExistsException(path.toString(), null, "it is not a socket");
                }
                Files.delete(path);
            }
            listener.bind(UnixDomainSocketAddress.of(path), backlog);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
            return listener;
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    /** Creates the connection for an accepted channel, with the user from the kernel. */
    static HttpConnection connection(
            SocketChannel channel, HttpLimits limits, HttpHandler handler, Connections connections) throws IOException {
        var user = channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
        var peer = new Peer(InetAddress.getLoopbackAddress(), user, true);
        return new HttpConnection(new UnixTransport(channel), () -> peer, limits, handler, connections);
    }
}
