package io.takhin.daemon.cluster.propose;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.PathBenchmark;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** The proposer of a group: appends are packed into entries, which a Raft stub answers immediately. */
public class ProposerBenchmark extends PathBenchmark {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 3);
    private static final int ITEM_REPLY_BYTES = 25;

    /** The size of an append's batches. */
    @Param({"1024", "65536"})
    public int bytes;

    /** The number of appends in flight. */
    @Param({"1", "16"})
    public int together;

    private Proposer proposer;

    @Setup
    public void start() {
        proposer = new Proposer(
                "benchmark",
                ProposerBenchmark::applied,
                new LargeEntries(ProposerBenchmark::applied)::submit,
                () -> false,
                Clock.systemUTC(),
                System::nanoTime,
                Thread.ofPlatform().daemon().factory());
    }

    @TearDown
    public void stop() {
        proposer.close();
    }

    private static CompletableFuture<Outcome<byte[]>> applied(ByteBuffer entry) {
        int items = entry.duplicate().getInt(1 + Long.BYTES);
        var reply = ByteBuffer.allocate(items * ITEM_REPLY_BYTES);
        while (reply.hasRemaining()) {
            reply.put((byte) 0).putLong(10).putLong(11).putLong(0);
        }
        return CompletableFuture.completedFuture(Outcome.done(reply.array()));
    }

    /** The time from the first append until all of them are answered. */
    @Benchmark
    public Outcome<Appended> answered() {
        var last = append();
        for (int i = 1; i < together; i++) {
            last = append();
        }
        return last.orTimeout(30, TimeUnit.SECONDS).join();
    }

    private CompletableFuture<Outcome<Appended>> append() {
        return proposer.append(PARTITION, new Validated(ByteBuffer.allocate(bytes), AppendOrigin.CLIENT, -1), false);
    }
}
