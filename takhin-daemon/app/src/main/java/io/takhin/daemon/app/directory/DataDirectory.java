package io.takhin.daemon.app.directory;

import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.SystemError;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.cluster.node.FoundingPermit;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.file.OperatingSystem;
import io.takhin.daemon.port.log.OfflineCause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a daemon. A lock on the file {@code lock}, which contains the process id, excludes other
 * processes; the operating system releases it when the process exits. From then on, everything that this process
 * creates is accessible only to its owner, because it may include keys and password hashes.
 */
public final class DataDirectory implements AutoCloseable {

    /** The locked file. */
    static final String LOCK = "lock";

    private static final int PID_BYTES_MAX = 32;

    private final Path path;
    private final FileChannel channel;
    private final FileLock lock;

    /**
     * The lock on the Raft log's directory, if that is outside this one. It is needed because a copy of this directory
     * would link to the same log.
     */
    private @Nullable DataDirectory raftLog;

    /** The same for the partition logs. */
    private @Nullable DataDirectory logs;

    private DataDirectory(Path path, FileChannel channel, FileLock lock) {
        this.path = path;
        this.channel = channel;
        this.lock = lock;
    }

    /**
     * Checks the {@link DirectoryFormat} and the {@link LogsVolume}, and locks the directory; creates it if it is
     * missing.
     *
     * @throws TakhinException with REFUSED if it has another format or the volume of its logs is missing or not its
     *     own, with CONFLICT if another process has locked it, with STORAGE if it can't be used
     */
    public static DataDirectory take(Path path) {
        return take(path, true);
    }

    /**
     * Locks a directory, and checks its format if it is {@code versioned}. The directory of the Raft log is not,
     * because it has the format of its data directory.
     */
    private static DataDirectory take(Path path, boolean versioned) {
        try {
            if (versioned) {
                DirectoryFormat.require(path);
            }
            create(path);
            var channel = FileChannel.open(
                    path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            return take(path, channel, versioned);
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    /**
     * Creates a directory if it is missing, without locking it.
     *
     * @throws TakhinException with STORAGE if that fails
     */
    static void create(Path path) {
        try {
            SystemError.load();
            OperatingSystem.current().protectNewFiles();
            createDirectories(path.toAbsolutePath());
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    private static TakhinException failure(Path path, IOException cause) {
        return switch (cause) {
            case AccessDeniedException e -> denied(path, e);
            case FileAlreadyExistsException e -> unusable(path, e.getFile() + " is not a directory", e);
            default -> isFull(path, cause) ? full(path, cause) : unusable(path, Causes.text(cause), cause);
        };
    }

    private static DataDirectory take(Path path, FileChannel channel, boolean versioned) throws IOException {
        try {
            var lock = tryLock(channel);
            if (lock == null) {
                throw TakhinException.of(
                                ErrorCode.CONFLICT,
                                "data directory " + path + " is in use by process " + owner(channel))
                        .withHint("stop that process, or choose another directory with --data-dir");
            }
            channel.truncate(0);
            var pid = Long.toString(ProcessHandle.current().pid()) + "\n";
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
            if (versioned) {
                DirectoryFormat.mark(path);
                new LogsVolume(path).require();
            }
            var directory = new DataDirectory(path, channel, lock);
            directory.lockRaftLog();
            if (versioned) {
                directory.lockLogs();
            }
            return directory;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            // Locked by this process.
            return null;
        }
    }

    private static String owner(FileChannel channel) throws IOException {
        var bytes = ByteBuffer.allocate(PID_BYTES_MAX);
        int count = channel.read(bytes, 0);
        var text = count <= 0 ? "" : new String(bytes.array(), 0, count, StandardCharsets.US_ASCII).strip();
        return text.isEmpty() ? "unknown" : text;
    }

    /**
     * Whether an entry may be in a directory that counts as empty. File systems create lost+found in the root of a new
     * disk.
     */
    public static boolean isPermanent(Path entry) {
        var name = fileOf(entry);
        return Set.of(LOCK, DirectoryFormat.FILE, LogsVolume.FILE, "lost+found").contains(name)
                || FoundingPermit.FILES.contains(name)
                || KeptFiles.isKept(name);
    }

    /** The name of an entry without the suffixes of a second copy and of a temporary file. */
    public static String fileOf(Path entry) {
        return String.valueOf(entry.getFileName())
                .replaceFirst("(" + Pattern.quote(StateFile.COPY_SUFFIX) + ")?(\\.tmp)?$", "");
    }

    /** The error for a file that this user may not read or write. */
    static TakhinException denied(Path path, AccessDeniedException cause) {
        return unusable(path, "permission denied on " + cause.getFile(), cause);
    }

    /**
     * Whether a failure was caused by a full disk. Libraries report a full disk in different ways, so the free space is
     * checked too, unless the failure is a damaged log or denied access.
     */
    private static boolean isFull(Path path, IOException failure) {
        var cause = OfflineCause.of(failure);
        if (cause == OfflineCause.DAMAGED || failure instanceof AccessDeniedException) {
            return false;
        }
        return cause == OfflineCause.DISK_FULL || FreeSpace.of(path).isFull();
    }

    private static TakhinException full(Path path, IOException cause) {
        return TakhinException.of(
                        ErrorCode.STORAGE,
                        "the disk of data directory " + path + " is full (" + Causes.text(cause) + ")",
                        cause)
                .withHint("free some space outside the data directory, or enlarge the disk, then start the node again");
    }

    private static TakhinException unusable(Path path, String why, IOException cause) {
        return TakhinException.of(ErrorCode.STORAGE, "data directory " + path + " can't be used: " + why, cause)
                .withHint("choose another one with --data-dir, or give this user access to it");
    }

    private static void createDirectories(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        boolean posix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix) {
            Files.createDirectories(
                    path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectories(path);
        }
    }

    /** The error for content that can't be opened. */
    public TakhinException notOpened(IOException cause) {
        for (Throwable reason = cause; reason != null; reason = reason.getCause()) {
            if (reason instanceof DamagedFileException) {
                return TakhinException.of(
                                ErrorCode.STORAGE,
                                "data directory " + path + " can't be opened: " + Causes.text(reason),
                                cause)
                        .withHint(NodeFiles.nextStep(path));
            }
        }
        if (isFull(path, cause)) {
            return full(path, cause);
        }
        return cause instanceof AccessDeniedException denied
                ? denied(path, denied)
                : TakhinException.of(
                                ErrorCode.STORAGE,
                                "data directory " + path + " can't be opened: " + Causes.text(cause),
                                cause)
                        .withHint("its content was not changed");
    }

    /**
     * Finds or creates the Raft log's directory in {@code raft.dir}, and locks it as well.
     *
     * @throws TakhinException as {@link RaftVolume#link}
     */
    public void linkRaftLog(String configured) throws IOException {
        RaftVolume.link(path, configured);
        lockRaftLog();
        new LogsStamp(path).claimRaftLog();
    }

    private void lockRaftLog() {
        var link = NodeVolumes.raft(path);
        if (raftLog == null && Files.isSymbolicLink(link) && Files.isDirectory(link)) {
            raftLog = take(link, false);
        }
    }

    private void lockLogs() throws IOException {
        var link = NodeVolumes.logs(path);
        try {
            logs = Files.isSymbolicLink(link) && Files.isDirectory(link) ? take(link, false) : null;
        } catch (TakhinException e) {
            // A node starts even if that disk is full or read-only, and then reports its replicas as offline.
            if (e.error().code() == ErrorCode.CONFLICT) {
                close();
                throw e.withHint("a copy of a data directory links to the same partition logs; copy those too");
            }
        }
    }

    public Path path() {
        return path;
    }

    /** Unlocks the directory. */
    @Override
    public void close() throws IOException {
        if (raftLog != null) {
            raftLog.close();
        }
        if (logs != null) {
            logs.close();
        }
        lock.release();
        channel.close();
    }
}
