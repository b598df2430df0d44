package io.takhin.daemon.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Kafka's clients for tests of share groups. */
public final class ShareClients {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private ShareClients() {}

    /** A member that acknowledges each record explicitly. */
    public static KafkaShareConsumer<String, String> member(
            String bootstrap, String group, String topic, Map<String, Object> configs) {
        var all = new HashMap<String, Object>(
                Map.of("bootstrap.servers", bootstrap, "group.id", group, "share.acknowledgement.mode", "explicit"));
        all.putAll(configs);
        var consumer = new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Sets configs of a group. */
    public static void configure(Admin admin, String group, Map<String, String> configs) throws Exception {
        var changes = configs.entrySet().stream()
                .map(config -> new AlterConfigOp(
                        new ConfigEntry(config.getKey(), config.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    /** Polls until there are records. */
    public static List<ConsumerRecord<String, String>> next(KafkaShareConsumer<String, String> member) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        var records = new ArrayList<ConsumerRecord<String, String>>();
        while (records.isEmpty()) {
            assertTrue(System.nanoTime() - deadline < 0, "timed out waiting for records");
            member.poll(Duration.ofMillis(100)).forEach(records::add);
        }
        return records;
    }

    /**
     * Reads at least a number of records, and returns them once their acknowledgements are confirmed.
     *
     * @param verdict how to acknowledge a record
     */
    public static List<ConsumerRecord<String, String>> take(
            KafkaShareConsumer<String, String> member,
            int count,
            Function<ConsumerRecord<String, String>, AcknowledgeType> verdict) {
        var taken = new ArrayList<ConsumerRecord<String, String>>();
        while (taken.size() < count) {
            for (var record : next(member)) {
                member.acknowledge(record, verdict.apply(record));
                taken.add(record);
            }
            member.commitSync().values().forEach(error -> assertEquals(Optional.empty(), error));
        }
        return taken;
    }

    /** Accepts at least a number of records, and returns each as its value and delivery count: {@code a/1}. */
    public static List<String> accept(KafkaShareConsumer<String, String> member, int count) {
        return deliveries(take(member, count, _ -> AcknowledgeType.ACCEPT));
    }

    /** Each record as its value and delivery count: {@code a/1}. */
    public static List<String> deliveries(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(record -> record.value() + "/" + record.deliveryCount().orElseThrow())
                .toList();
    }
}
