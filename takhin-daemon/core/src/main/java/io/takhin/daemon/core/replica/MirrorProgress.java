package io.takhin.daemon.core.replica;

/**
 * What the next leader of a mirrored partition needs to continue the copy safely.
 *
 * @param sourceEpoch the source's leader epoch of the last copied batch, -1 for none. It shows whether the source has
 *     truncated its log since (KIP-320)
 * @param sinceMs when the copy last had all records of the source, or else when it began, in ms since the epoch
 * @param complete whether the copy had all records of the source at that time
 */
public record MirrorProgress(int sourceEpoch, long sinceMs, boolean complete) {}
