package io.takhin.daemon.kafka;

import io.takhin.common.config.ConsumerGroupsConfig;
import io.takhin.daemon.kafka.access.SubscriberAccess;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.SimpleHandler;
import io.takhin.daemon.kafka.config.ResourceConfigs;
import io.takhin.daemon.kafka.coordinator.FindCoordinatorHandler;
import io.takhin.daemon.kafka.coordinator.SkippedRecords.Skipped;
import io.takhin.daemon.kafka.coordinator.StateLogs;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.kafka.group.ConsumerGroupCoordination;
import io.takhin.daemon.kafka.group.ConsumerGroupHandlers;
import io.takhin.daemon.kafka.group.CoordinatedConsumerGroups;
import io.takhin.daemon.kafka.group.ShareGroupHandlers;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.kafka.produce.ProducerIds;
import io.takhin.daemon.kafka.produce.TransactionalProducers;
import io.takhin.daemon.kafka.share.EndOffsets;
import io.takhin.daemon.kafka.share.ShareCoordination;
import io.takhin.daemon.kafka.share.ShareFetching;
import io.takhin.daemon.kafka.share.StatePersister;
import io.takhin.daemon.kafka.txn.LocalMarkers;
import io.takhin.daemon.kafka.txn.RemoteMarkers;
import io.takhin.daemon.kafka.txn.RoutedMarkers;
import io.takhin.daemon.kafka.txn.RoutedParticipation;
import io.takhin.daemon.kafka.txn.TransactionGate;
import io.takhin.daemon.kafka.txn.TransactionSettler;
import io.takhin.daemon.kafka.txn.TransactionalInit;
import io.takhin.daemon.kafka.txn.TxnCoordinator;
import io.takhin.daemon.kafka.txn.TxnHandlers;
import io.takhin.daemon.kafka.txn.TxnSettings;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.log.TopicConfigRules;
import io.takhin.daemon.port.log.TransactionalAppends;
import io.takhin.daemon.port.security.AccessControl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The coordinators of groups, of share state and of transactions on this node. Must be started and closed by one
 * thread, and closed before the backend.
 *
 * @param shareFetching delivers the records of share groups
 * @param groupAdmin administration of the consumer groups of all nodes
 * @param configs the configs of the resources that coordinators manage
 * @param handlers the handlers of the coordinators' APIs
 */
public record Coordinators(
        ConsumerGroupCoordination groups,
        TxnCoordinator transactions,
        TransactionGate gate,
        TransactionSettler settler,
        ShareCoordination shareState,
        ShareFetching shareFetching,
        ConsumerGroupAdmin groupAdmin,
        List<ResourceConfigs> configs,
        List<ApiHandler<?>> handlers)
        implements AutoCloseable {

    /**
     * Starts the coordinators. They load the partitions that this node leads, now and after each leader change.
     *
     * @param records writes and reads their state
     * @param rules validates topic configs
     * @param nodes sends requests to the coordinators of other nodes
     * @param access decides which topics consumers may see
     * @param memory limits the memory for the state of all coordinators
     */
    public static Coordinators start(
            Backend backend,
            RecordBatches records,
            TopicConfigRules rules,
            NodeRequests nodes,
            ProducerIds producerIds,
            ConsumerGroupsConfig groupSettings,
            TxnSettings txnSettings,
            AccessControl access,
            MemoryBudget memory) {
        var transactions = new TxnCoordinator(
                backend, records, rules, txnSettings, producerIds, memory.limit(MemoryShare.TRANSACTION_STATE));
        var participation = new RoutedParticipation(backend, transactions, nodes);
        var settler = new TransactionSettler(backend, records, transactions.topic());
        var gate = new TransactionGate(
                backend,
                (partition, id, writer, adds) -> settler.before(
                        partition, writer.producerId(), () -> participation.of(partition, id, writer, adds)));
        var shareState = new ShareCoordination(
                backend, records, rules, groupSettings.shareStatePartitions(), memory.limit(MemoryShare.SHARE_STATE));
        var persister = new StatePersister(backend, shareState.topic(), nodes);
        var groups = new ConsumerGroupCoordination(
                backend,
                records,
                rules,
                groupSettings,
                gate,
                new SubscriberAccess(access),
                memory.limit(MemoryShare.GROUP_STATE),
                persister,
                new EndOffsets(backend));
        var shareFetching = new ShareFetching(
                backend, records, rules, persister, groups.settings(), access, transactionalAppends(gate), memory);
        var local = settler.start(new LocalMarkers(backend, records, gate, groups.coordinator()));
        var markers = new RoutedMarkers(backend, local, new RemoteMarkers(nodes));
        var handlers = new ArrayList<ApiHandler<?>>();
        handlers.add(new SimpleHandler<>(
                ApiKeys.FIND_COORDINATOR,
                new FindCoordinatorHandler(backend, groups.topic(), transactions.topic())::handle));
        handlers.addAll(ConsumerGroupHandlers.of(backend, groups, memory));
        handlers.addAll(TxnHandlers.of(backend, transactions, groups.topic(), local));
        handlers.addAll(new ShareGroupHandlers(backend, groups, shareState.topic()).handlers());
        groups.start();
        shareState.start();
        transactions.start(markers);
        var admin = new CoordinatedConsumerGroups(backend, groups.topic(), nodes);
        return new Coordinators(
                groups,
                transactions,
                gate,
                settler,
                shareState,
                shareFetching,
                admin,
                List.of(groups.configs(access)),
                List.copyOf(handlers));
    }

    /** Appends records to the open transactions of their producers. Fails with Kafka's exceptions. */
    public TransactionalAppends transactionalAppends() {
        return transactionalAppends(gate);
    }

    private static TransactionalAppends transactionalAppends(TransactionGate gate) {
        return (topic, partition, transaction, batch, append) -> gate.append(
                new TopicPartition(topic, partition),
                transaction.id(),
                new Writer(batch.producerId(), batch.producerEpoch()),
                transaction.adds(),
                append);
    }

    /** Assigns producer ids to transactional producers. */
    public TransactionalProducers transactionalProducers() {
        return new TransactionalInit(transactions);
    }

    /**
     * A one-line message for users if the coordinators on this node could not read some of their records; otherwise
     * empty.
     */
    public Optional<String> unreadable() {
        var skipped = allLogs().flatMap(logs -> logs.skipped().all().stream()).toList();
        return skipped.stream().findFirst().map(first -> text(first, skipped.size()));
    }

    private static String text(Skipped first, int count) {
        boolean group = !first.partition().topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
        return (count == 1 ? "a record" : count + " records, first one") + " of "
                + (group ? "consumer group " : "transactional id ") + first.owner() + " at offset " + first.offset()
                + " of " + first.partition() + " can't be read, and an earlier state is in use until a new one is"
                + " written: "
                + (group
                        ? "check the offsets with takhin group lag " + first.owner()
                                + ", set them with takhin group seek"
                        : "the next transaction does that")
                + "; or delete the unreadable records with takhin health --delete-unreadable";
    }

    /** Deletes the records that the coordinators could not read, and returns their number. */
    public int deleteUnreadable() {
        return allLogs().mapToInt(StateLogs::deleteSkipped).sum();
    }

    private Stream<StateLogs> allLogs() {
        return Stream.of(groups.logs(), transactions.logs(), shareState.logs());
    }

    /** Stops the coordinators, within a few seconds. */
    @Override
    public void close() {
        shareFetching.close();
        settler.close();
        transactions.close();
        groups.close();
        shareState.close();
    }
}
