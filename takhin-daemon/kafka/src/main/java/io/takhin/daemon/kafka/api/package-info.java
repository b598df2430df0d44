/** The interface of API handlers, the registry of supported APIs, and common functions. */
@NullMarked
package io.takhin.daemon.kafka.api;

import org.jspecify.annotations.NullMarked;
