package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.DamagedObjectException;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.Tasks;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.store.ObjectStore;
import io.takhin.daemon.port.BlockingCall;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;

/**
 * Stores records at the request of the metadata leader, and checks that this node could take over from it: that it sees
 * the same store and has the same key. Thread-safe.
 */
final class Uploader implements AutoCloseable {

    /** The number of parallel uploads of a node. Each has up to 16 MiB outside the heap. */
    static final int UPLOADS = 4;

    private final LocalLogs logs;
    private final ObjectStore store;
    private final BackupOptions options;
    private final ExecutorService threads = Tasks.pool("takhin-backup-upload", UPLOADS);

    /** Bounds the queue of the upload threads, which grows if the leader has stopped waiting for earlier requests. */
    private final Semaphore accepted = new Semaphore(2 * UPLOADS);

    /** The writer whose marker this node has found in its own store. */
    private volatile String checkedWriter = "";

    private volatile boolean failed;

    Uploader(LocalLogs logs, ObjectStore store, BackupOptions options) {
        this.logs = logs;
        this.store = store;
        this.options = options;
    }

    LocalLogs logs() {
        return logs;
    }

    /** Uploads the requested records. Fails unless this node uses the same store as the writer. */
    CompletableFuture<Upload.Result> store(BackupRequest.Store request) {
        if (!accepted.tryAcquire()) {
            return CompletableFuture.failedFuture(new IOException("too many uploads are pending"));
        }
        return BlockingCall.async(threads, () -> {
                    var copy = open(request.copy());
                    if (!request.upload().writer().equals(checkedWriter)) {
                        check(request.copy(), request.upload().writer());
                    }
                    return logs.upload(copy, request.upload());
                })
                .whenComplete((_, failure) -> {
                    accepted.release();
                    failed = failure != null;
                });
    }

    /** Throws if this node can't read the marker of a writer, has another key, or still can't store objects. */
    void check(FullCopy copy, String writer) throws IOException {
        checkedWriter = "";
        var opened = open(copy);
        try {
            var marker = opened.marker(writer);
            if (failed) {
                opened.putMarker(marker);
                failed = false;
            }
        } catch (DamagedObjectException e) {
            throw new IOException(
                    options.url() + " on this node does not have the cluster's backup: all nodes need the same store",
                    e);
        }
        checkedWriter = writer;
    }

    private BackupStore open(FullCopy copy) throws IOException {
        var secret = options.secret().get();
        if (!FullCopy.keyId(secret).equals(copy.keyId())) {
            throw new IOException("backup.keyFile differs: this node has key " + FullCopy.keyId(secret)
                    + ", the metadata leader " + copy.keyId());
        }
        return new BackupStore(store, copy, secret);
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
