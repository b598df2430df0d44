package io.takhin.cli.record.group;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.console.OutputPipe;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Writes records on a thread of its own, so that a member can stay in its group while the reader is slow or stopped.
 * One thread uses it, for one list of records at a time.
 */
final class RecordOutput implements AutoCloseable {

    private static final int BUFFER_BYTES = 1 << 18;

    /** A full pipe makes room for this much at a time. */
    private static final int WRITE_BYTES = 4096;

    private final RecordWriter writer;
    private final Invocation invocation;
    private final OutputStream out;
    private final @Nullable PipeWindow window;
    private final MutableRecord record = new MutableRecord();
    private final ByteSink sink = new ByteSink(BUFFER_BYTES);
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("takhin-output").factory());
    private Future<?> writing = CompletableFuture.completedFuture(null);

    /**
     * How many records of the current list have been taken for writing; {@code takenMax} is the limit. Guarded by
     * {@code this}.
     */
    private int taken;

    private int takenMax;
    private boolean explained;

    private volatile int written;

    /** The bytes of each record of the list; {@link #written} publishes them. */
    private int[] sizes = new int[0];

    /** Begins the output with what its format has before the first record. */
    RecordOutput(RecordWriter writer, Invocation invocation, @Nullable PipeWindow window) {
        this.window = window;
        this.writer = writer;
        this.invocation = invocation;
        this.out = invocation.console().out();
        writer.start(sink);
    }

    /** Begins to write records. The previous ones must have been awaited. */
    synchronized void write(List<ConsumerRecord<byte[], byte[]>> records) {
        taken = 0;
        takenMax = records.size();
        written = 0;
        sizes = new int[records.size()];
        writing = thread.submit(() -> {
            int count = 0;
            while (awaitRoom() && take()) {
                KafkaRecords.copy(records.get(count), record);
                int before = sink.size();
                writer.write(record, sink);
                sizes[count++] = sink.size() - before;
                if ((window != null && window.fill(sink.size() - before)) || sink.size() >= WRITE_BYTES) {
                    flush(count);
                }
            }
            flush(count);
            return null;
        });
    }

    /** Waits until the pipe window has room for the next record. Returns false if no record is left to write. */
    private boolean awaitRoom() throws IOException {
        while (hasNext()) {
            if (window == null || window.awaitRoom()) {
                return true;
            }
        }
        return false;
    }

    private synchronized boolean hasNext() {
        return taken < takenMax;
    }

    private synchronized boolean take() {
        if (!hasNext()) {
            return false;
        }
        taken++;
        return true;
    }

    private void flush(int count) throws IOException {
        if (sink.size() > 0) {
            sink.drainTo(out);
            out.flush();
        }
        written = count;
    }

    /** The number of records of the current list that have reached the stream. */
    int written() {
        return written;
    }

    /** The formatted size of the record at this index of the current list, in bytes. */
    int bytesOf(int index) {
        return sizes[index];
    }

    /**
     * Warns once if the first record stays unread. A parent process that reads only after this process has exited would
     * wait forever.
     */
    void explainFirstWait(long waitedNs) {
        if (!explained && waitedNs > TimeLimit.READER_GRACE.toNanos()) {
            explained = true;
            invocation.warn("waiting for the reader to take the first record from the pipe");
        }
    }

    /** Some parent processes, such as Node.js, use a socket instead of a pipe. */
    static void warnOfSocket(Invocation invocation, ConsumerGroupRequest request) {
        if (!request.manual() && OutputPipe.isSocket(invocation.console())) {
            invocation.warn("standard output is a socket, so records count as consumed before they are read;"
                    + " use a pipe, or --commit manual");
        }
    }

    /** Drops the records whose write has not begun, and returns the number of records whose write has begun. */
    synchronized int cut() {
        takenMax = taken;
        return taken;
    }

    /** Waits for the records; returns false if they are still being written. Throws what writing them has thrown. */
    boolean await(Duration timeout) throws IOException, InterruptedException {
        try {
            writing.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IOException(e);
            }
        }
    }

    /** Writes what the format has after the last record, which must have been awaited. */
    void end() throws IOException {
        writer.end(sink);
        flush(written);
    }

    @Override
    public void close() {
        var _ = cut();
        thread.shutdown();
    }
}
