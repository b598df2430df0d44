package io.takhin.daemon.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailReadsTest {

    @Test
    void aConsumerAtTheTailDoesNotWaitForReadsFromTheDisk(@TempDir Path directory) {
        var cluster = new SimulatedCluster(new EventLoop(1, false), directory, PlantedBug.NONE);
        var time = Duration.ofSeconds(5);
        cluster.run(() -> {
            // Given
            cluster.form(List.of(""));
            cluster.outside().pass(time);
            new Commands(cluster).createTopic(new NewTopic("orders", 1, 1, Map.of()));
            var partition = cluster.partitions().getFirst();
            var machine = cluster.machine(1);
            cluster.call(
                    machine,
                    time,
                    node -> node.append(
                                    partition,
                                    new AppendRequest(Records.batch("old"), AppendOrigin.CLIENT, true, false))
                            .join());
            cluster.outside().pass(Duration.ofSeconds(70));
            machine.process().hangReads();

            // When
            var reads = cluster.call(
                    machine,
                    time,
                    node -> Stream.of(0, 1)
                            .map(offset ->
                                    node.read(partition, new ReadRequest(offset, 1, true, Isolation.READ_COMMITTED)))
                            .toList());
            cluster.outside().pass(time);

            // Then
            assertFalse(reads.getFirst().isDone());
            assertInstanceOf(Outcome.Done.class, reads.getLast().getNow(null));
        });
    }
}
