import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Prepares topics for a measurement.
 *
 * <pre>
 * Topics BOOTSTRAP create TOPIC PARTITIONS    with three replicas; waits until all leaders answer
 * Topics BOOTSTRAP delete TOPIC
 * Topics BOOTSTRAP flush MESSAGES             lets Kafka sync every topic after that many, also those of its coordinators
 * </pre>
 */
final class Topics {
    private static final String FLUSH = "log.flush.interval.messages";

    private Topics() {}

    public static void main(String[] words) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", words[0]))) {
            switch (words[1]) {
                case "create" -> create(admin, words[2], Integer.parseInt(words[3]));
                case "delete" -> admin.deleteTopics(List.of(words[2])).all().get();
                case "flush" -> flush(admin, words[2]);
                default -> throw new IllegalArgumentException("unknown action " + words[1]);
            }
        }
    }

    private static void create(Admin admin, String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3).configs(Map.of("file.delete.delay.ms", "1000")))).all().get();
        var ends = IntStream.range(0, partitions).boxed().collect(Collectors.toMap(n -> new TopicPartition(topic, n), _ -> OffsetSpec.latest()));
        Await.until("the leaders of " + topic, () -> succeeds(admin.listOffsets(ends).all()));
    }

    private static boolean succeeds(KafkaFuture<?> request) {
        return request.toCompletionStage().handle((_, failure) -> failure == null).toCompletableFuture().join();
    }

    private static void flush(Admin admin, String messages) throws Exception {
        var set = new AlterConfigOp(new ConfigEntry(FLUSH, messages), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(set))).all().get();
        var brokers = admin.describeCluster().nodes().get().stream()
                .map(node -> new ConfigResource(ConfigResource.Type.BROKER, node.idString()))
                .toList();
        Await.until(FLUSH + " on all brokers", () -> admin.describeConfigs(brokers).all().get().values().stream()
                .allMatch(config -> messages.equals(config.get(FLUSH).value())));
    }
}
