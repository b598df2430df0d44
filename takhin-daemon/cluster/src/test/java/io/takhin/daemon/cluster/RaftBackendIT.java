package io.takhin.daemon.cluster;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.BackendContractTest;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.log.PartitionLeader;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of the backend in a cluster, in a cluster of one node. */
class RaftBackendIT extends BackendContractTest {

    private final RecordedFaults faults = new RecordedFaults();

    /** Kept over restarts, because a move changes the metadata. */
    private String address;

    @Override
    protected Backend start(Path data) throws Exception {
        if (address == null) {
            address = RaftFixture.freeAddress();
        }
        var backend = RaftFixture.open(RaftFixture.options(1, data, 2, Map.of(1, address)), faults);
        RaftFixture.await(
                "ready", Duration.ofSeconds(20), () -> backend.cluster().ready());
        return backend;
    }

    @Test
    void notifiesOfPartitionsThatItBeginsToLead() throws InterruptedException {
        // Given
        var led = new ArrayBlockingQueue<PartitionId>(100);
        try (var _ = backend().onLeadership(partition -> {
            if (backend().leader(partition) instanceof Outcome.Done<PartitionLeader>(var leader) && leader.here()) {
                led.add(partition);
            }
        })) {
            // When
            var created = backend()
                    .createTopic(new NewTopic("led", 2, 1, Map.of()), ChangeOptions.DEFAULT)
                    .join();

            // Then
            var topic = Assertions.assertInstanceOf(Outcome.Done.class, created).value();
            var partitions = ((TopicState) topic).partitions().collect(Collectors.toSet());
            var told = new HashSet<PartitionId>();
            while (!told.equals(partitions)) {
                var next = led.poll(30, TimeUnit.SECONDS);
                Assertions.assertNotNull(next, told::toString);
                told.add(next);
            }
        }
    }

    @Test
    void freesItsRaftAddressIfItCantStart(@TempDir Path data) throws IOException {
        // Given
        Files.createFile(data.resolve("raft"));
        var options = RaftFixture.options(1, data, 1, Map.of(1, RaftFixture.freeAddress()));

        // When
        Assertions.assertThrows(IOException.class, () -> RaftFixture.open(options, faults));

        // Then
        try (var free = ServerSocketChannel.open()) {
            free.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            Assertions.assertDoesNotThrow(() -> free.bind(options.listenAddress()));
        }
    }

    @AfterEach
    void hadNoFaults() {
        faults.assertNoBug();
        Assertions.assertEquals(List.of(), faults.storage());
    }
}
