package io.takhin.daemon.admin.http;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The client of a connection.
 *
 * @param address its address; loopback for a UNIX socket
 * @param localUser the system user of a client on a UNIX socket, as reported by the kernel; null over TCP
 * @param secured whether the connection is protected against eavesdropping and tampering
 */
public record Peer(InetAddress address, @Nullable String localUser, boolean secured) {}
