/**
 * The protocol between the nodes' Raft servers: frames on plain or TLS connections, and the appender that uses them.
 */
@NullMarked
package io.takhin.raft.peer;

import org.jspecify.annotations.NullMarked;
