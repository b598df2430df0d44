package io.takhin.junit.process;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports on loopback for daemons that tests start, stop and start again. They lie below the range that the system takes
 * ports for outgoing connections from (32768 to 60999 on Linux): a port out of that range can be taken by any client
 * while its daemon is down.
 *
 * <p>A port is not bound between this call and the start of its daemon, nor while the daemon is down. So that no other
 * test takes it then, all test processes of a user count through the range together, in one locked file. The count
 * starts at a random port, because builds of other users or with other temporary directories have files of their own.
 * Thread-safe.
 */
public final class FreePorts {

    private static final int FIRST = 10_000;
    private static final int COUNT = 20_000;

    /** Browsers refuse to connect to this port, so a web UI can't use it (the Fetch Standard's bad ports). */
    private static final int BLOCKED_BY_BROWSERS = 10_080;

    private static final Path COUNTER =
            Path.of(System.getProperty("java.io.tmpdir"), "takhin-test-ports-" + System.getProperty("user.name"));

    private FreePorts() {}

    /** A port that nobody listens at now. */
    public static int next() throws IOException {
        return next(COUNTER);
    }

    static int next(Path counter) throws IOException {
        for (int tries = 0; tries < COUNT; tries++) {
            int port = FIRST + count(counter);
            if (port != BLOCKED_BY_BROWSERS && isFree(port)) {
                return port;
            }
        }
        throw new IOException("no port from " + FIRST + " to " + (FIRST + COUNT - 1) + " is free");
    }

    /** The next number below {@link #COUNT}. Synchronized, because a file lock belongs to the whole process. */
    private static synchronized int count(Path counter) throws IOException {
        try (var file = new RandomAccessFile(counter.toFile(), "rw")) {
            // Closing the file releases the lock.
            file.getChannel().lock();
            int next = file.length() < Integer.BYTES
                    ? ThreadLocalRandom.current().nextInt(COUNT)
                    : Math.floorMod(file.readInt() + 1, COUNT);
            file.seek(0);
            file.writeInt(next);
            return next;
        }
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
