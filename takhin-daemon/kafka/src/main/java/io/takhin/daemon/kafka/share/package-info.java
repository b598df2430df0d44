/**
 * Share groups (KIP-932): the record locks on the leader of a partition, and the share coordinator, which stores their
 * state. Members and assignments belong to the group coordinator.
 */
@NullMarked
package io.takhin.daemon.kafka.share;

import org.jspecify.annotations.NullMarked;
