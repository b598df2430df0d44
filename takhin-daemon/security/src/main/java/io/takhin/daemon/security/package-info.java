/** Permissions, password keys, certificates and the audit log, mostly based on Kafka's classes. */
@NullMarked
package io.takhin.daemon.security;

import org.jspecify.annotations.NullMarked;
