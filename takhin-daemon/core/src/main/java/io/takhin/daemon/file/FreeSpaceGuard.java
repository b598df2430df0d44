package io.takhin.daemon.file;

import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.retry.Retry;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses writes while the free disk space is below the reserve, so that deletion, trimming and shutdown still have
 * space. Accepts writes again when 10 % more than the reserve is free. Thread-safe.
 *
 * <p>Coordinators may use three quarters of the reserve: a consumer group can't read unless its assignment is stored,
 * and a transaction that can't end blocks the readers of committed records.
 */
public final class FreeSpaceGuard {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpaceGuard.class);

    private final FreeSpace disk;
    private final long reserveBytes;
    private final Retry reads = new Retry("read the free disk space");
    private volatile Optional<Rejection> refusal = Optional.empty();
    private volatile long spareBytes;
    private volatile boolean roomForCoordinators;

    /** Guards a disk; the free space is unknown until {@link #check} is called. */
    public FreeSpaceGuard(FreeSpace disk, long reserveBytes) {
        this.disk = disk;
        this.reserveBytes = reserveBytes;
    }

    /** Why writes are refused; empty if they are accepted. */
    public Optional<Rejection> refusal() {
        return refusal;
    }

    /** Why appends of this origin are refused; empty if they are accepted. */
    public Optional<Rejection> refusal(AppendOrigin origin) {
        return origin == AppendOrigin.COORDINATOR && roomForCoordinators ? Optional.empty() : refusal;
    }

    /** The free space beyond the reserve, as of the last check; 0 while writes are refused. */
    public long spareBytes() {
        return refusal.isPresent() ? 0 : spareBytes;
    }

    /** Whether the reserve remains after this many further bytes. Reads the free space; true if that fails. */
    public boolean hasRoomFor(long bytes) {
        try {
            return disk.usableBytes() - bytes >= reserveBytes;
        } catch (IOException e) {
            return true;
        }
    }

    /** Reads the free space. */
    public void check() {
        long freeBytes;
        try {
            freeBytes = disk.usableBytes();
            reads.succeeded();
        } catch (IOException e) {
            reads.failed(e);
            return;
        }
        spareBytes = Math.max(0, freeBytes - reserveBytes);
        roomForCoordinators = freeBytes >= reserveBytes / 4;
        boolean refusing = refusal.isPresent();
        if (!refusing && freeBytes < reserveBytes) {
            refusal = Optional.of(new Rejection(
                    Rejection.Reason.STORAGE_FULL,
                    "free disk space is below the reserve of " + reserveBytes + " bytes"));
            LOG.atWarn()
                    .addKeyValue("freeBytes", freeBytes)
                    .addKeyValue("reserveBytes", reserveBytes)
                    .log("Free disk space is below the reserve; produce requests are refused");
        } else if (refusing && freeBytes >= reserveBytes + reserveBytes / 10) {
            refusal = Optional.empty();
            LOG.atInfo()
                    .addKeyValue("freeBytes", freeBytes)
                    .log("Free disk space is above the reserve again; produce requests are accepted");
        }
    }
}
