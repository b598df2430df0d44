package io.takhin.daemon.port.log;

/**
 * A copy from another node would use the reserve of free space. Unchecked, because neither another source nor a salvage
 * would help.
 */
public final class NoRoomForCopyException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public NoRoomForCopyException() {
        super("its copy from another node is paused, because the disk has no space beyond storage.freeSpaceReserve");
    }
}
