/** The Raft server of a node: settings, threads, identity and files. */
@NullMarked
package io.takhin.daemon.cluster.node;

import org.jspecify.annotations.NullMarked;
