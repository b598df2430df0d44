package io.takhin.daemon.kafka.fetch;

import io.takhin.daemon.port.log.Isolation;

/**
 * The limits of a Fetch request.
 *
 * @param bytesMin minimum size to wait for
 * @param bytesMax maximum size, which only a single larger batch may exceed
 * @param waitMsMax maximum time to wait for {@code bytesMin}
 */
record FetchLimits(int bytesMin, int bytesMax, long waitMsMax, Isolation isolation) {}
