package io.takhin.cli.backup;

import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupReader;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.kafka.txn.CommittedBatches;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Reads what a restore would commit, without a restore. */
final class CommittedTopic {

    private CommittedTopic() {}

    /** The numbers in each partition. */
    static List<List<Integer>> read(BackupReader reader, RestorePoint point, String name) throws IOException {
        var committed = new CommittedBatches(name);
        var topic = point.metadata().topic(name).orElseThrow();
        var both = Stream.concat(point.metadata().topic("__transaction_state").stream(), Stream.of(topic))
                .toList();
        var ofTopic = new ArrayList<BackupInput.Batches>();
        try (var input = new BackupInput(reader, point, both, false)) {
            for (var read = input.next(); read.isPresent(); read = input.next()) {
                committed.add(
                        read.get().topic(),
                        read.get().partition().partition(),
                        read.get().batches());
                read.filter(batches -> batches.topic().equals(name)).ifPresent(ofTopic::add);
            }
        }
        committed.end();
        var numbers = IntStream.range(0, topic.partitions())
                .<List<Integer>>mapToObj(_ -> new ArrayList<>())
                .toList();
        for (var read : ofTopic) {
            int partition = read.partition().partition();
            var batches = read.batches();
            for (int at = batches.position(); at < batches.limit(); at += (int) BatchFormat.sizeAt(batches, at)) {
                if (committed.contains(partition, batches, at)) {
                    for (var record : MemoryRecords.readableRecords(
                                    batches.slice(at, (int) BatchFormat.sizeAt(batches, at)))
                            .records()) {
                        numbers.get(partition)
                                .add(Integer.parseInt(StandardCharsets.UTF_8
                                        .decode(record.value())
                                        .toString()));
                    }
                }
            }
        }
        return numbers;
    }
}
