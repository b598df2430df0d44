package io.takhin.daemon.cluster.apply;

import io.takhin.common.file.Checksums;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.port.Records;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the rest of a cluster does with one partition: it appends, hands the partition over and recovers it. Each data
 * group has its entries and their results, from which a node under test can lag as it likes.
 */
final class PartitionHistory {

    static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);

    /** A data group that has or had the partition. */
    static final class Group {
        final int number;
        final List<ByteBuffer> entries = new ArrayList<>();

        /** The state after each entry. */
        final List<DataGroupImage> images = new ArrayList<>();

        /** The batches of its history, each with one record. Data groups of one history share the list. */
        final List<ByteBuffer> batches;

        private Group(int number, List<ByteBuffer> batches) {
            this.number = number;

            this.batches = batches;
        }

        DataGroupImage image() {
            return images.isEmpty() ? DataGroupImage.empty(number) : images.getLast();
        }

        private void commit(ByteBuffer entry) {
            var applied = DataMachine.apply(image(), 1, entries.size(), ByteBuffer.wrap(SampleEntries.bytes(entry)));
            entries.add(entry);
            images.add(applied.image());
            for (var effect : applied.effects()) {
                if (effect instanceof LogEffect.Append append) {
                    batches.add(append.stamped().slice());
                }
            }
        }

        private void commit(DataCommand command) {
            commit(DataGroup.toBytes(command));
        }

        /** Answers like an intact replica that has all records of the history. */
        byte[] answer(byte[] query) {
            if (!(ReplicaQuery.read(ByteBuffer.wrap(query), RecordJson.Unknown.REFUSE)
                    instanceof ReplicaQuery.Records records)) {
                return new byte[Long.BYTES];
            }
            var batch = batches.get((int) records.offset()).duplicate();
            var chunk = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES + batch.remaining())
                    .putInt(0)
                    .putLong(Expirations.NONE.endOffset())
                    .putLong(Expirations.NONE.hash())
                    .put(batch);
            return chunk.putInt(0, Checksums.crc32c(chunk.position(Integer.BYTES)))
                    .array();
        }
    }

    final List<Group> groups = new ArrayList<>();
    private TopicState topic = new TopicState(
            PARTITION.topicId(),
            "orders",
            List.of(0),
            3,
            new TreeMap<>(Map.of("internal.segment.bytes", "300")),
            5,
            null);
    private int values;

    PartitionHistory() {
        groups.add(new Group(0, new ArrayList<>()));
        current().commit(new DataCommand.PlaceTopic(topic, 0));
    }

    Group current() {
        return groups.getLast();
    }

    void append() {
        var item = new AppendEntry.Item(PARTITION, AppendOrigin.CLIENT, Records.batch("v" + values++));
        current().commit(new AppendEntry(1000, List.of(item)).toBytes());
    }

    void split() {
        var source = current();
        source.commit(new DataCommand.Release(List.of(PARTITION)));
        handOver(source.image(), source.batches, null);
        source.commit(new DataCommand.PlaceTopic(topic, groups.size()));
    }

    /** Adds the partition again after a recovery of the metadata, while its data group still has it. */
    void addAgain() {
        topic = new HandoverStep(current().number, current().number, List.of(PARTITION), 1000, true)
                .handedOver(topic, 0);
        current().commit(new DataCommand.PlaceTopic(topic, groups.size()));
    }

    /** Abandons the present data group, and continues with the state that a survivor has. */
    void recover(DataGroupImage state, int survivor) {
        int end = (int) state.partition(PARTITION).endOffset();
        handOver(state, new ArrayList<>(current().batches.subList(0, end)), survivor);
    }

    private void handOver(DataGroupImage state, List<ByteBuffer> batches, @Nullable Integer survivor) {
        topic = new HandoverStep(current().number, groups.size(), List.of(PARTITION), 1000, survivor != null)
                .handedOver(topic, 0);
        groups.add(new Group(groups.size(), batches));
        var partitions =
                DataSnapshot.partitions(state, List.of(PARTITION)).getFirst().partitions();
        current()
                .commit(new DataCommand.Adopt(
                        List.of(new DataSnapshot.Topic(topic, groups.size(), partitions)), survivor));
    }
}
