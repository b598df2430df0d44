package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.browser.Chromium;
import io.takhin.daemon.browser.Tab;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes the pictures of the web UI; {@code -Dtakhin.images=write} replaces those in the documentation. The last hour in
 * them is generated, all else is real.
 */
@EnabledIf(value = "io.takhin.daemon.browser.Chromium#isInstalled", disabledReason = Chromium.MISSING)
@Tag("soak")
class WebUiImagesIT {

    private static final Path IMAGES = "write".equals(System.getProperty("takhin.images"))
            ? Clone.file("docs/images")
            : Path.of("target", "images");
    private static final int BYTES_MAX = 150_000;
    private static final int WIDTH = 1120;
    private static final int HEIGHT_MAX = 904;
    private static final int MARGIN = 24;
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 12_000;

    private static final String[] CITIES = {"Lyon", "Porto", "Gdańsk", "Graz", "Turku", "Bergen", "Leuven"};

    @TempDir
    private Path directory;

    @Test
    void writesThePictures() throws Exception {
        try (var cluster = new ProcessCluster(directory, 3);
                var browser = Chromium.start(directory.resolve("chromium"))) {
            cluster.startVoters(1, 2, 3);
            var address = Map.<String, Object>of("bootstrap.servers", cluster.kafka(1));
            produce(address);
            var members = consume(address);
            Files.createDirectories(IMAGES);
            try (var tab = browser.open()) {
                try (var script = WebUiImagesIT.class.getResourceAsStream("last-hour.js")) {
                    tab.prepare(new String(script.readAllBytes(), StandardCharsets.UTF_8));
                }
                var page = "http://" + cluster.admin(1) + "/";
                picture(tab, page + "#/", "[data-test=plot]", "ui-overview");
                tab.dark(true);
                picture(tab, page + "#/", "[data-test=plot]", "ui-overview-dark");
                tab.dark(false);
                picture(tab, page + "#/topics/orders", "[data-test=record]", "ui-topic");
                picture(tab, page + "#/groups/billing", "[data-test=member]", "ui-group");
            } finally {
                members.forEach(KafkaConsumer::close);
            }
        }
    }

    private static void picture(Tab tab, String url, String shown, String name) throws IOException {
        tab.size(WIDTH, 400);
        tab.open("about:blank");
        tab.open(url);
        tab.await("document.querySelector('" + shown + "')");
        // Of the records, one is shown whole.
        tab.evaluate("document.querySelectorAll('li[data-test=record] summary')[1]?.click()");
        int bottom = tab.evaluate("document.querySelector('main').lastElementChild.getBoundingClientRect().bottom")
                .asInt();
        tab.size(WIDTH, Math.min(bottom + MARGIN, HEIGHT_MAX));
        tab.evaluate("new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(() => resolve(0))))");
        var picture = tab.screenshot();
        Files.write(IMAGES.resolve(name + ".png"), picture);
        assertTrue(picture.length < BYTES_MAX, name + " has " + picture.length + " bytes");
    }

    private static void produce(Map<String, Object> address) throws Exception {
        try (var admin = Admin.create(address)) {
            var topics = new ArrayList<NewTopic>();
            for (var name : List.of("orders", "payments", "shipments", "customers")) {
                topics.add(new NewTopic(name, PARTITIONS, (short) 3));
            }
            admin.createTopics(topics).all().get(60, TimeUnit.SECONDS);
        }
        try (var producer = new KafkaProducer<>(address, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var value =
                        "{\"id\":%d,\"customer\":\"c-%d\",\"total\":%d.%d0,\"currency\":\"EUR\",\"items\":%d,\"city\":\"%s\"}"
                                .formatted(
                                        480_000 + i,
                                        i * 7919 % 9000,
                                        12 + i * 31 % 190,
                                        i * 7 % 10,
                                        1 + i % 4,
                                        CITIES[i * 5 % 7]);
                var _ = producer.send(new ProducerRecord<>("orders", i % PARTITIONS, "o-" + (480_000 + i), value));
            }
            producer.flush();
        }
    }

    /** Joins with a member for each partition; they have read a part. */
    private static List<KafkaConsumer<String, String>> consume(Map<String, Object> address) {
        var members = new ArrayList<KafkaConsumer<String, String>>();
        for (int i = 1; i <= PARTITIONS; i++) {
            var config = new HashMap<>(address);
            config.putAll(Map.of("group.id", "billing", "group.protocol", "consumer", "client.id", "billing-" + i));
            var member = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
            member.subscribe(List.of("orders"));
            members.add(member);
        }
        long deadline = System.nanoTime() + ProcessCluster.AWAIT_TIMEOUT.toNanos();
        while (members.stream().anyMatch(member -> member.assignment().size() != 1)
                && System.nanoTime() - deadline < 0) {
            members.forEach(member -> member.poll(Duration.ofMillis(100)));
        }
        for (var member : members) {
            for (TopicPartition partition : member.assignment()) {
                member.commitSync(Map.of(partition, new OffsetAndMetadata(2600 + 310 * partition.partition())));
            }
        }
        return members;
    }
}
