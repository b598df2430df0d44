package io.takhin.cli.earlier;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Describes what Kafka's clients see of a cluster, with one fact in each line. The archive has such lines, so their
 * form must not change. Like {@link Workload}, it uses only Kafka's clients.
 */
final class ClientView {

    private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

    private final Map<String, Object> client;
    private final Admin admin;
    private final List<String> lines = new ArrayList<>();

    private ClientView(Map<String, Object> client, Admin admin) {
        this.client = client;
        this.admin = admin;
    }

    /** Returns the sorted lines. Each begins with the kind of its fact. */
    static List<String> of(Map<String, Object> client) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(client)) {
            var view = new ClientView(client, admin);
            var partitions = view.topics();
            view.records(partitions, "read_committed");
            view.records(partitions, "read_uncommitted");
            view.groups();
            view.access();
            return view.lines.stream().sorted().toList();
        }
    }

    private List<TopicPartition> topics() throws ExecutionException, InterruptedException {
        var partitions = new ArrayList<TopicPartition>();
        var names = admin.listTopics().names().get();
        for (var topic : admin.describeTopics(names).allTopicNames().get().values()) {
            add("topic-id", topic.name(), topic.topicId());
            topic.partitions().forEach(each -> partitions.add(new TopicPartition(topic.name(), each.partition())));
            configs("topic-config", ConfigResource.Type.TOPIC, topic.name());
        }
        return partitions;
    }

    /** Omits Kafka's own defaults, which change with its releases. */
    private void configs(String kind, ConfigResource.Type type, String name)
            throws ExecutionException, InterruptedException {
        var resource = new ConfigResource(type, name);
        admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                .filter(config -> config.source() != ConfigEntry.ConfigSource.DEFAULT_CONFIG)
                .forEach(config -> add(kind, name, config.name() + "=" + config.value()));
    }

    private void records(List<TopicPartition> partitions, String isolation) {
        var configs = new HashMap<>(client);
        configs.putAll(Map.of("isolation.level", isolation, "fetch.max.wait.ms", "50"));
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            if (isolation.equals("read_uncommitted")) {
                partitions.forEach(each -> add("partition", each, consumer.position(each) + ".." + ends.get(each)));
            }
            long deadline = System.nanoTime() + READ_TIMEOUT.toNanos();
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException("timed out reading up to " + ends);
                }
                consumer.poll(Duration.ofMillis(100)).forEach(record -> add("record", isolation, text(record)));
            }
        }
    }

    private static String text(ConsumerRecord<String, String> record) {
        var headers = StreamSupport.stream(record.headers().spliterator(), false)
                .map(header -> header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8))
                .toList();
        return record.topic() + "-" + record.partition() + " " + record.offset() + " " + record.timestamp() + " "
                + headers + " " + record.key() + " " + record.value();
    }

    private void groups() throws ExecutionException, InterruptedException {
        for (var group : admin.listGroups().all().get()) {
            var id = group.groupId();
            configs("group-config", ConfigResource.Type.GROUP, id);
            if (group.type().orElseThrow() == GroupType.SHARE) {
                admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(id)
                        .get()
                        .forEach((partition, offset) -> add("share-offset", id, partition, offset.startOffset()));
            } else {
                admin.listConsumerGroupOffsets(id)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .forEach((partition, offset) ->
                                add("group-offset", id, partition, offset.offset(), List.of(offset.metadata())));
            }
        }
    }

    private void access() throws ExecutionException, InterruptedException {
        admin.describeUserScramCredentials().all().get().keySet().forEach(user -> add("user", user));
        for (var acl : admin.describeAcls(AclBindingFilter.ANY).values().get()) {
            var entry = acl.entry();
            var resource = acl.pattern();
            var words = entry.permissionType() + " " + entry.operation() + " " + resource.resourceType() + " "
                    + resource.patternType();
            add("acl", entry.principal(), entry.host(), words.toLowerCase(Locale.ROOT), resource.name());
        }
        admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .forEach((entity, limits) -> add("quota", new TreeMap<>(entity.entries()), new TreeMap<>(limits)));
    }

    private void add(String kind, Object... words) {
        var line = new StringBuilder(kind);
        for (var word : words) {
            line.append(' ').append(word);
        }
        lines.add(line.toString());
    }
}
