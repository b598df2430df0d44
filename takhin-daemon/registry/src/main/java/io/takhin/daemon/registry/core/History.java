package io.takhin.daemon.registry.core;

/**
 * A period in which {@code _schemas} has lost no record. A restore or a recovery begins a new one, and clients may
 * still know ids that were assigned in the lost records.
 *
 * @param name differs from the names of all earlier periods of the log
 * @param first whether the cluster was never restored or recovered
 */
public record History(String name, boolean first) {}
