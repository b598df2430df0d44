/** Confluent's REST API: paths, parameters, permissions and JSON. It has no I/O. */
@NullMarked
package io.takhin.daemon.registry.rest;

import org.jspecify.annotations.NullMarked;
