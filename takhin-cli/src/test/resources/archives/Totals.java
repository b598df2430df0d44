import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Counts the orders of each customer in a Streams group until its input ends. Its arguments are NAME=VALUE. */
final class Totals {

    private Totals() {}

    public static void main(String[] settings) throws Exception {
        var configs = new Properties();
        configs.put("application.id", "totals");
        configs.put("group.protocol", "streams");
        configs.put("commit.interval.ms", "500");
        for (var setting : settings) {
            var parts = setting.split("=", 2);
            configs.put(parts[0], parts[1]);
        }
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(Serdes.String(), Serdes.ByteArray()))
                .groupByKey()
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
        var streams = new KafkaStreams(builder.build(), configs);
        streams.start();
        System.in.readAllBytes();
        streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                .withTimeout(Duration.ofMinutes(1)));
    }
}
