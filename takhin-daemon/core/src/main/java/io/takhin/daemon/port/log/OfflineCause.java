package io.takhin.daemon.port.log;

import io.takhin.common.error.SystemError;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The cause of an offline replica, as a class for metrics and alerts. */
public enum OfflineCause {
    /** The disk or its quota is full. */
    DISK_FULL,
    /** The log on disk is damaged. */
    DAMAGED,
    /** The disk or file system reported an error. */
    IO_ERROR,
    /** Another cause, such as a config that the storage can't use. */
    OTHER;

    /** Classifies a failure by the exception and its causes. */
    public static OfflineCause of(Throwable failure) {
        var root = failure;
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedLogException) {
                return DAMAGED;
            }
            if (cause instanceof NoRoomForCopyException || (cause instanceof IOException && isFull(cause))) {
                return DISK_FULL;
            }
            root = cause;
        }
        return root instanceof IOException && !isOfProcess(root) ? IO_ERROR : OTHER;
    }

    /** Whether a failure says nothing about the disk: the file was closed meanwhile, or too many are open. */
    public static boolean isOfProcess(Throwable failure) {
        return failure instanceof ClosedChannelException
                || SystemError.PROCESS_FILE_LIMIT.isReportedBy(failure)
                || SystemError.SYSTEM_FILE_LIMIT.isReportedBy(failure);
    }

    private static boolean isFull(Throwable failure) {
        return SystemError.NO_SPACE.isReportedBy(failure) || SystemError.QUOTA_EXCEEDED.isReportedBy(failure);
    }

    /** The name of the cause in metrics, such as {@code disk-full}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
