package io.takhin.cli.archive;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What Kafka's clients see of the stored state. Archives have recorded these answers, so their keys and forms must not
 * change; that is why they don't use the {@code toString} of Kafka's classes.
 */
final class KafkaView {

    private final Map<String, Object> answers = new TreeMap<>();
    private final Clients clients;
    private final Admin admin;

    private KafkaView(Clients clients, Admin admin) {
        this.clients = clients;
        this.admin = admin;
    }

    static Map<String, Object> of(Node node) throws ExecutionException, InterruptedException {
        var clients = new Clients(node);
        try (var admin = clients.admin()) {
            var view = new KafkaView(clients, admin);
            view.topics();
            view.groups();
            view.transactions();
            view.permissions();
            return view.answers;
        }
    }

    private void topics() throws ExecutionException, InterruptedException {
        var names = new TreeSet<>(admin.listTopics().names().get());
        answers.put("topics", names);
        var partitions = admin.describeTopics(names).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
        var configs = configs(ConfigResource.Type.TOPIC, names, ConfigSource.DYNAMIC_TOPIC_CONFIG);
        answers.put("topic configs", configs);
        var committed = clients.read(partitions, "read_committed");
        var all = clients.read(partitions, "read_uncommitted");
        var producers = admin.describeProducers(partitions).all().get();
        for (var partition : partitions) {
            boolean compacted = configs.get(partition.topic()).contains("cleanup.policy=compact");
            answers.put("committed records of " + name(partition), lines(committed, partition, compacted));
            answers.put("all records of " + name(partition), lines(all, partition, compacted));
            answers.put(
                    "producers of " + name(partition),
                    sorted(producers.get(partition).activeProducers().stream()
                            .map(producer -> "id %d epoch %d sequence %d time %d open from %d"
                                    .formatted(
                                            producer.producerId(),
                                            producer.producerEpoch(),
                                            producer.lastSequence(),
                                            producer.lastTimestamp(),
                                            producer.currentTransactionStartOffset()
                                                    .orElse(-1)))));
        }
        offsets("earliest", partitions, OffsetSpec.earliest());
        offsets("latest", partitions, OffsetSpec.latest());
        offsets("newest timestamp", partitions, OffsetSpec.maxTimestamp());
    }

    private void offsets(String which, List<TopicPartition> partitions, OffsetSpec spec)
            throws ExecutionException, InterruptedException {
        var request = new HashMap<TopicPartition, OffsetSpec>();
        partitions.forEach(partition -> request.put(partition, spec));
        var offsets = new TreeMap<String, Long>();
        admin.listOffsets(request).all().get().forEach((partition, at) -> offsets.put(name(partition), at.offset()));
        answers.put("offsets " + which, offsets);
    }

    /** Each replica compacts when it likes, so only the last record of each key of a compacted topic counts. */
    private static List<String> lines(
            List<ConsumerRecord<String, String>> records, TopicPartition partition, boolean compacted) {
        var own = records.stream()
                .filter(record -> partition.equals(new TopicPartition(record.topic(), record.partition())))
                .toList();
        var last = new HashMap<String, Long>();
        own.forEach(record -> last.put(record.key(), record.offset()));
        return own.stream()
                .filter(record -> !compacted || last.get(record.key()) == record.offset())
                .map(KafkaView::line)
                .toList();
    }

    private static String line(ConsumerRecord<String, String> record) {
        var headers = Stream.of(record.headers().toArray())
                .map(header -> header.key() + "="
                        + quoted(header.value() == null ? null : new String(header.value(), StandardCharsets.UTF_8)))
                .toList();
        return "%d epoch %d %s %d %s %s %s"
                .formatted(
                        record.offset(),
                        record.leaderEpoch().orElse(-1),
                        record.timestampType().name,
                        record.timestamp(),
                        quoted(record.key()),
                        quoted(record.value()),
                        headers);
    }

    private void groups() throws ExecutionException, InterruptedException {
        var groups = new TreeMap<String, GroupType>();
        admin.listGroups()
                .all()
                .get()
                .forEach(group -> groups.put(group.groupId(), group.type().orElseThrow()));
        answers.put(
                "groups",
                sorted(groups.keySet().stream()
                        .map(id -> id + " " + groups.get(id).name())));
        answers.put(
                "group configs",
                configs(ConfigResource.Type.GROUP, groups.keySet(), ConfigSource.DYNAMIC_GROUP_CONFIG));
        for (var id : groups.keySet()) {
            answers.put("offsets of " + id, groups.get(id) == GroupType.SHARE ? shareOffsets(id) : committed(id));
            if (groups.get(id) == GroupType.STREAMS) {
                answers.put("topology of " + id, topology(id));
            }
        }
    }

    private List<String> committed(String group) throws ExecutionException, InterruptedException {
        var offsets = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        return sorted(offsets.entrySet().stream()
                .map(entry -> "%s at %d epoch %d %s"
                        .formatted(
                                name(entry.getKey()),
                                entry.getValue().offset(),
                                entry.getValue().leaderEpoch().orElse(-1),
                                quoted(entry.getValue().metadata()))));
    }

    private List<String> shareOffsets(String group) throws ExecutionException, InterruptedException {
        var offsets = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get();
        return sorted(offsets.entrySet().stream()
                .map(entry -> "%s at %d lag %d"
                        .formatted(
                                name(entry.getKey()),
                                entry.getValue().startOffset(),
                                entry.getValue().lag().orElse(-1L))));
    }

    private List<String> topology(String group) throws ExecutionException, InterruptedException {
        var described = admin.describeStreamsGroups(List.of(group)).all().get().get(group);
        return sorted(described.subtopologies().stream()
                .map(part -> "%s reads %s and logs to %s"
                        .formatted(
                                part.subtopologyId(),
                                new TreeSet<>(part.sourceTopics()),
                                new TreeSet<>(part.stateChangelogTopics().keySet()))));
    }

    private void transactions() throws ExecutionException, InterruptedException {
        var ids = sorted(admin.listTransactions().all().get().stream().map(TransactionListing::transactionalId));
        answers.put("transactional ids", ids);
        admin.describeTransactions(ids)
                .all()
                .get()
                .forEach((id, transaction) -> answers.put(
                        "transaction " + id,
                        Map.of(
                                "state", transaction.state().name(),
                                "producerId", transaction.producerId(),
                                "epoch", transaction.producerEpoch(),
                                "timeoutMs", transaction.transactionTimeoutMs(),
                                "partitions",
                                        sorted(transaction.topicPartitions().stream()
                                                .map(KafkaView::name)))));
    }

    private void permissions() throws ExecutionException, InterruptedException {
        answers.put(
                "acls",
                sorted(admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
                        .map(acl -> String.join(
                                " ",
                                acl.entry().permissionType().name(),
                                acl.entry().principal(),
                                acl.entry().host(),
                                acl.entry().operation().name(),
                                acl.pattern().resourceType().name(),
                                acl.pattern().patternType().name(),
                                acl.pattern().name()))));
        answers.put(
                "credentials",
                sorted(admin.describeUserScramCredentials().all().get().values().stream()
                        .flatMap(user -> user.credentialInfos().stream()
                                .map(info ->
                                        user.name() + " " + info.mechanism().name() + " " + info.iterations()))));
        for (var user : List.of("shop", "user-4")) {
            try (var own = new Clients(clients.node(), user).admin()) {
                answers.put(
                        "topics that " + user + " may see",
                        new TreeSet<>(own.listTopics().names().get()));
            }
        }
    }

    /** The configs that are set on these resources, as NAME=VALUE. */
    private Map<String, List<String>> configs(ConfigResource.Type type, Set<String> names, ConfigSource source)
            throws ExecutionException, InterruptedException {
        Collection<ConfigResource> resources =
                names.stream().map(name -> new ConfigResource(type, name)).toList();
        var configs = new TreeMap<String, List<String>>();
        admin.describeConfigs(resources)
                .all()
                .get()
                .forEach((resource, config) -> configs.put(
                        resource.name(),
                        sorted(config.entries().stream()
                                .filter(entry -> entry.source() == source)
                                .map(entry -> entry.name() + "=" + entry.value()))));
        return configs;
    }

    private static String name(TopicPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    private static String quoted(String text) {
        return text == null ? "null" : "'" + text + "'";
    }

    private static List<String> sorted(Stream<String> lines) {
        return lines.sorted().toList();
    }
}
