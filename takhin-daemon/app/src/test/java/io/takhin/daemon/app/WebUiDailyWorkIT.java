package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.browser.Chromium;
import io.takhin.daemon.browser.Tab;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Deletions, links and clients in the web UI. With -Dtakhin.screenshots=DIR it saves pictures. */
@EnabledIf(value = "io.takhin.daemon.browser.Chromium#isInstalled", disabledReason = Chromium.MISSING)
@Tag("long")
class WebUiDailyWorkIT {
    private static final String EFFECT = "[data-test=effect]";
    private static final String APPLY = "[data-test=apply]";

    @TempDir
    private static Path directory;

    @AutoClose
    private static ProcessCluster daemon;

    @AutoClose
    private static Admin admin;

    @AutoClose
    private static Chromium browser;

    @BeforeAll
    static void start() throws Exception {
        daemon = ProcessCluster.startSingle(directory.resolve("data"));
        admin = Admin.create(Map.of("bootstrap.servers", daemon.kafka(1)));
        browser = Chromium.start(directory.resolve("chromium"));
    }

    private static void produce(String topic, int count) {
        Map<String, Object> configs = Map.of("bootstrap.servers", daemon.kafka(1), "client.id", "checkout");
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, "order-" + i, "a&b=" + i));
            }
        }
    }

    private static Tab open(String topic, int records) {
        daemon.createTopic(topic, 1, 1, Map.of("max.message.bytes", "100000"));
        produce(topic, records);
        var tab = browser.open();
        tab.size(1280, 900);
        tab.timeZone("Asia/Kolkata");
        tab.open("http://" + daemon.admin(1) + "/#/topics/" + topic);
        tab.await("document.querySelector('[data-test=record]')");
        return tab;
    }

    private static void save(Tab tab, String name) throws IOException {
        var pictures = System.getProperty("takhin.screenshots");
        if (pictures != null) {
            Files.write(Path.of(pictures, name + ".png"), tab.screenshot());
        }
    }

    private static void commit(String group, String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get(1, TimeUnit.MINUTES);
    }

    @Test
    void showsTheConsequencesAndDeletesNoMoreThanItHasShown() throws Exception {
        try (var tab = open("orders", 20)) {
            // Given
            commit("billing", "orders", 5);

            // When
            tab.click("[data-test=alter]");
            tab.fill("dialog [name=set]", "retention.ms=604800");
            tab.click("dialog [type=submit]");

            // Then
            tab.awaitText(EFFECT, "up to 20 records of topic orders");
            save(tab, "retention");
            tab.click("[data-test=close]");

            // When
            tab.click("[data-test=empty]");
            tab.awaitText(EFFECT, "group billing has not read 15 of these records");
            save(tab, "empty");
            produce("orders", 2);
            tab.click(APPLY);

            // Then
            tab.awaitText(EFFECT, "Deleted 20 records");
            tab.click("[data-test=close]");
            tab.awaitText("[data-test=reader-state]", "2 records");

            // When
            tab.click("[data-test=add-partitions]");
            tab.fill("dialog [name=total]", "3");
            tab.click("dialog [type=submit]");
            tab.awaitText(EFFECT, "get another partition");
            tab.click(APPLY);
            tab.awaitText(EFFECT, "Done");
            tab.click("[data-test=close]");

            // Then
            tab.await("document.querySelectorAll('[data-test=partition]').length === 3");

            // When: somebody creates the topic again while the question is open
            tab.click("[data-test=delete]");
            tab.awaitText(EFFECT, "this deletes up to 2 records of topic orders");
            admin.deleteTopics(List.of("orders")).all().get(1, TimeUnit.MINUTES);
            daemon.createTopic("orders", 1, 1, Map.of());
            tab.click(APPLY);

            // Then
            tab.awaitText(EFFECT, "Nothing was changed");
            tab.click("dialog [type=submit]");
            tab.awaitText(EFFECT, "Preview");
            tab.click(APPLY);
            tab.awaitText(EFFECT, "Deleted the topic");
            tab.click("[data-test=close]");
            tab.await("location.hash === '#/topics'");
            assertFalse(admin.listTopics().names().get(1, TimeUnit.MINUTES).contains("orders"));
        }
    }

    @Test
    void deletesAGroup() throws Exception {
        try (var tab = open("events", 3)) {
            // Given
            commit("forgotten", "events", 1);
            tab.evaluate("location.hash = '#/groups/forgotten'");
            tab.awaitText("#title", "forgotten");

            // When
            tab.click("[data-test=delete]");
            tab.awaitText(EFFECT, "skip 2 unread records");
            tab.click(APPLY);
            tab.awaitText(EFFECT, "Deleted the group");

            // Then
            assertTrue(admin.listGroups().all().get(1, TimeUnit.MINUTES).stream()
                    .noneMatch(group -> group.groupId().equals("forgotten")));
        }
    }

    @Test
    void aSearchAndARecordSurviveAReloadInAnotherTimeZone() throws IOException {
        String search;
        String record;
        try (var tab = open("linked", 30)) {
            // Given
            tab.fill("[name=from]", "time");
            tab.fill("[name=fromTime]", "2020-01-01T05:30:01");
            tab.fill("[name=pattern]", "a&b=17");
            tab.click("#reader [type=submit]");
            tab.awaitText("[data-test=reader-state]", "1 record,");
            tab.click("[data-test=record] summary");
            tab.await("document.querySelector('[data-test=record-link]')");
            search = tab.evaluate("location.href").asString();
            record = tab.evaluate("document.querySelector('[data-test=record-link]').href")
                    .asString();
        }

        try (var tab = browser.open()) {
            // When
            tab.size(1280, 900);
            tab.timeZone("America/New_York");
            tab.open(search);

            // Then
            tab.awaitText("[data-test=record-value]", "a&b=17");
            tab.awaitText("[data-test=records] [data-test=command]", "--from 2020-01-01T00:00:01.000Z");

            // When
            tab.evaluate("location.href = " + Tab.quoted(record));

            // Then
            tab.awaitText("[data-test=record-whole]", "a&b=17");
            assertEquals(1, tab.texts("[data-test=record]").size());
            save(tab, "record");
        }
    }

    @Test
    void showsTheAddressAndTheClients() throws IOException {
        try (var tab = open("written", 3)) {
            // Given
            Map<String, Object> configs = Map.of("bootstrap.servers", daemon.kafka(1), "client.id", "greedy");
            try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
                var _ = producer.send(new ProducerRecord<>("written", "x".repeat(200_000)));
            }

            // When, Then
            tab.awaitText("[data-test=clients]", "checkout@127.0.0.1");
            tab.evaluate("location.hash = '#/clients'");
            tab.awaitText("#title", "Clients");
            tab.awaitText("main", "topic written: Produce: MESSAGE_TOO_LARGE");
            save(tab, "clients");
            tab.evaluate("location.hash = '#/'");
            tab.awaitText("[data-test=address]", daemon.kafka(1));
            save(tab, "overview");
        }
    }
}
