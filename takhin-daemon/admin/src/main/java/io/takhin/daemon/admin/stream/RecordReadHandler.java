package io.takhin.daemon.admin.stream;

import io.takhin.common.Pause;
import io.takhin.common.admin.record.RecordFilter;
import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.admin.record.RecordRead.Position;
import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.config.Limit;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.daemon.admin.AdminOptions;
import io.takhin.daemon.admin.AdminPorts;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.UnaryHandler;
import io.takhin.daemon.admin.search.RecordMatcher;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.security.Quotas;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Method record.read: reads as a consume stream does, and returns text. */
public final class RecordReadHandler implements UnaryHandler<RecordRead.Request, RecordRead.Reply> {

    @Limit(of = "Partitions of a request record.read", value = "refused as invalid")
    private static final int PARTITIONS_MAX = 1000;

    @Limit(of = "Records of a reply of record.read", value = "refused as invalid")
    private static final int RECORDS_MAX = 1000;

    @Limit(of = "Time that a request record.read waits for records, in ms", value = "refused as invalid")
    private static final int WAIT_MS_MAX = 10_000;

    private static final int RECORDS_DEFAULT = 100;

    /** How many bytes to read at once without a filter. */
    private static final int READ_BYTES = 64 << 10;

    private static final int SEARCH_BYTES = 1 << 20;

    /**
     * A search request reads only this fraction (1/N) of the quota window, which is what the quota allows in a second.
     * So it delays the user's other clients by at most a second.
     */
    private static final int SEARCHES_PER_QUOTA = 10;

    private final AdminPorts ports;
    private final AdminOptions options;
    private final Quotas quotas;
    private final Decoders decoders;

    // Each request has a read buffer, and may wait.
    private final Semaphore slots;

    /** Creates a handler. {@code quotas} count what is read, as for consume streams. */
    public RecordReadHandler(AdminOptions options, AdminPorts ports, Quotas quotas) {
        this.ports = ports;
        this.options = options;
        this.quotas = quotas;
        this.decoders = new Decoders(options, ports);
        this.slots = new Semaphore(options.streamsMax());
    }

    @Override
    public RecordRead.Reply handle(RecordRead.Request request, Call call) {
        check(request.maxRecords(), RECORDS_MAX, "maxRecords");
        check(request.waitMs(), WAIT_MS_MAX, "waitMs");
        if (!slots.tryAcquire()) {
            throw TakhinException.of(ErrorCode.OVERLOADED, "too many requests for records; try again later");
        }
        try {
            return new Reading(request, call).reply();
        } catch (IOException e) {
            throw new TakhinException(Call.fault(e, Applied.NO), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw TakhinException.of(ErrorCode.DEADLINE, "the daemon is shutting down", e);
        } finally {
            slots.release();
        }
    }

    private static void check(int value, int max, String name) {
        if (value < 0 || value > max) {
            throw TakhinException.of(ErrorCode.USAGE, name + " must be 0 to " + max + ", not " + value);
        }
    }

    /** One request. */
    private final class Reading {

        private final RecordRead.Request request;
        private final Call call;
        private final List<Cursor> cursors;
        private final RecordMatcher matcher;
        private long readBytes;

        /** Maximum number of bytes that this request reads; the next request continues from there. */
        private int readBytesMax;

        Reading(RecordRead.Request request, Call call) {
            this.request = request;
            this.call = call;
            if (request.key() != null && request.filter() != null) {
                throw TakhinException.of(ErrorCode.USAGE, "specify the key in the filter");
            }
            matcher = decoders.matcher(
                    request.key() == null
                            ? request.filter()
                            : new RecordFilter(request.key(), null, null, null, List.of()),
                    call.caller());
            var topic = call.read(ports.backend().get().topic(request.topic(), call.left()));
            int partitions =
                    Math.max(request.positions().size(), request.partitions().size());
            if ((partitions == 0 ? topic.partitionCount() : partitions) > PARTITIONS_MAX) {
                throw TakhinException.of(ErrorCode.USAGE, "specify at most " + PARTITIONS_MAX + " partitions");
            }
            var consume = new ConsumeRequest(
                    List.of(topic.name()),
                    request.partitions(),
                    Objects.requireNonNullElse(request.from(), OffsetSpec.START),
                    request.to(),
                    true,
                    false);
            if (!request.positions().isEmpty()) {
                consume = consume.at(request.positions().stream()
                        .map(at -> new ConsumeMessage.Range(
                                topic.name(),
                                at.partition(),
                                at.offset(),
                                request.to() == null ? null : (Long) at.end()))
                        .toList());
            }
            cursors = new Ranges(ports.backend().get(), consume, call)
                    .of(List.of(topic))
                    .cursors();
        }

        RecordRead.Reply reply() throws IOException, InterruptedException {
            var appended = new Semaphore(0);
            var subscriptions = new ArrayList<Subscription>();
            long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.waitMs());
            int allowed = quotas.readBytesMax(call.caller());
            readBytesMax = matcher.matchesAll() ? allowed : Math.ceilDiv(allowed, SEARCHES_PER_QUOTA);
            if (!delay()) {
                readBytesMax = 0;
            }
            try {
                if (request.waitMs() > 0) {
                    for (var cursor : cursors) {
                        subscriptions.add(ports.backend().get().onAppend(cursor.partition, appended::release));
                    }
                }
                var reply = read();
                while (reply.records().isEmpty()
                        && reply.unreadable().isEmpty()
                        && !reply.more()
                        && appended.tryAcquire(
                                Math.min(endNs - System.nanoTime(), call.left().toNanos()), TimeUnit.NANOSECONDS)) {
                    appended.drainPermits();
                    reply = read();
                }
                delay();
                return reply;
            } finally {
                subscriptions.forEach(Subscription::close);
            }
        }

        /** Reads until a limit or the end of all partitions is reached. The partitions share the limit evenly. */
        private RecordRead.Reply read() throws IOException, InterruptedException {
            var memory = options.memory().consume();
            var found = new FoundRecords(
                    request.maxRecords() == 0 ? RECORDS_DEFAULT : request.maxRecords(),
                    matcher,
                    decoders.contents(call.caller()),
                    ports.decompression(),
                    memory);
            try (var reader = new PartitionReader(
                    ports.backend().get(),
                    ports.records(),
                    Isolation.READ_COMMITTED,
                    Math.min(
                            matcher.matchesAll() ? READ_BYTES : SEARCH_BYTES,
                            Math.max(1, readBytesMax / Math.max(1, cursors.size()))),
                    memory)) {
                var open = cursors;
                while (!open.isEmpty()
                        && found.free() > 0
                        && readBytes < readBytesMax
                        && !call.left().isZero()) {
                    var unfinished = new ArrayList<Cursor>();
                    for (int i = 0; i < open.size() && found.free() > 0 && readBytes < readBytesMax; i++) {
                        var batches = reader.read(open.get(i));
                        if (batches.isPresent()) {
                            readBytes += batches.get().visible().remaining();
                            found.add(open.get(i), batches.get(), Math.ceilDiv(found.free(), open.size() - i));
                            unfinished.add(open.get(i));
                        }
                    }
                    open = unfinished;
                }
                var positions = new ArrayList<Position>();
                for (var cursor : cursors) {
                    // A requested end offset is kept even if this node has not applied all records before it.
                    long end = request.to() == null ? reader.end(cursor) : cursor.endExclusive;
                    positions.add(new Position(cursor.partition.partition(), cursor.position(), end));
                }
                return new RecordRead.Reply(
                        List.copyOf(found.records),
                        List.copyOf(positions),
                        positions.stream().anyMatch(at -> at.offset() < at.end()),
                        List.copyOf(found.unreadable));
            }
        }

        /** Counts what was read, and waits as the quota demands; false if that takes too long for this request. */
        private boolean delay() throws InterruptedException {
            int ms = quotas.delayRead(call.caller(), (int) Math.min(readBytes, Integer.MAX_VALUE));
            // Leaves time to read, and to reply.
            long maxMs = call.left().toMillis() / 2;
            Pause.of(Duration.ofMillis(Math.min(ms, maxMs)));
            return ms <= maxMs;
        }
    }
}
