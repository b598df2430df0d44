/** Permission checks of the Kafka APIs, and the APIs that manage users and ACLs. */
@NullMarked
package io.takhin.daemon.kafka.access;

import org.jspecify.annotations.NullMarked;
