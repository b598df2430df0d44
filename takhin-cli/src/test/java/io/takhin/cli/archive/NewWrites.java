package io.takhin.cli.archive;

import static io.takhin.cli.archive.Nodes.require;
import static io.takhin.cli.archive.Nodes.requireEqual;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import tools.jackson.databind.JsonNode;

/**
 * Checks that clients continue with what an archive has stored, and that new ids and offsets follow the old ones.
 *
 * @param recorded the {@link View} of the node
 * @param facts what the view does not show
 */
record NewWrites(Node node, JsonNode recorded, Manifest.Facts facts) {

    static final String OPEN_TRANSACTION = "shop-open";

    /** The value of the record that follows the open transaction. */
    static final String AFTER_OPEN = "after the open transaction";

    void check() throws ExecutionException, InterruptedException {
        appendsWithANewProducerId();
        resolvesTheOpenTransaction();
        continuesTheConsumerGroups();
        deliversTheUnfinishedJobs();
        registersASchemaWithANewId();
        Takhin.on(node, "topic create new -p 3");
        Takhin.on(node, "produce new", "new\n");
        requireEqual("new\n", Takhin.on(node, "consume new --to end"), "the records of a new topic");
    }

    private JsonNode kafka(String question) {
        return recorded.required("kafka").required(question);
    }

    private void appendsWithANewProducerId() throws ExecutionException, InterruptedException {
        var clients = new Clients(node, "shop");
        try (var producer = clients.producer(Map.of());
                var admin = clients.admin()) {
            var before = producerIds(admin);
            var written = producer.send(new ProducerRecord<>("orders", 0, "new", "new"))
                    .get();
            requireEqual(kafka("offsets latest").required("orders-0").asLong(), written.offset(), "the next offset");
            var added = producerIds(admin).stream()
                    .filter(id -> !before.contains(id))
                    .toList();
            require(
                    added.size() == 1 && added.getFirst() > facts.producerId(),
                    "the new producer id " + added + " does not follow " + facts.producerId());
        }
    }

    private static List<Long> producerIds(Admin admin) throws ExecutionException, InterruptedException {
        var orders = new TopicPartition("orders", 0);
        return admin.describeProducers(List.of(orders)).partitionResult(orders).get().activeProducers().stream()
                .map(ProducerState::producerId)
                .toList();
    }

    private void resolvesTheOpenTransaction() {
        var clients = new Clients(node);
        try (var producer = clients.producer(Map.of("transactional.id", OPEN_TRANSACTION))) {
            producer.initTransactions();
            producer.beginTransaction();
            Contents.send(producer, new ProducerRecord<>("payments", 0, "a", "new"));
            producer.commitTransaction();
        }
        Nodes.eventually("the new transaction is visible", () -> {
            var values = clients.read(List.of(new TopicPartition("payments", 0)), "read_committed").stream()
                    .map(ConsumerRecord::value)
                    .dropWhile(value -> value.startsWith("committed"))
                    .toList();
            requireEqual(List.of(AFTER_OPEN, "new"), values, "the last payments");
        });
    }

    private void continuesTheConsumerGroups() {
        var orders = new TopicPartition("orders", 0);
        Map.of("billing", "classic", "shipping", "consumer").forEach((group, protocol) -> {
            try (var member = new Clients(node).consumer(Map.of("group.id", group, "group.protocol", protocol))) {
                member.subscribe(List.of("orders"));
                var records = new ArrayList<ConsumerRecord<String, String>>();
                Nodes.eventually(group + " gets records", () -> {
                    records.addAll(member.poll(Clients.POLL).records(orders));
                    require(!records.isEmpty(), "no records");
                });
                var committed = kafka("offsets of " + group).required(0).asString();
                long first = records.getFirst().offset();
                require(committed.startsWith("orders-0 at " + first + " "), committed + ", but it reads " + first);
                member.commitSync();
            }
        });
    }

    private void deliversTheUnfinishedJobs() {
        Takhin.on(node, "produce jobs", "new\n");
        var expected = new ArrayList<String>();
        facts.unfinishedJobs().forEach(job -> expected.add(job + " again"));
        expected.add("new");
        var delivered = new ArrayList<String>();
        try (var member = new Clients(node).shareConsumer("workers")) {
            member.subscribe(List.of("jobs"));
            Nodes.eventually("the new job is delivered", () -> {
                for (var job : member.poll(Clients.POLL)) {
                    delivered.add(job.value() + (job.deliveryCount().orElseThrow() > 1 ? " again" : ""));
                    member.acknowledge(job);
                }
                require(delivered.contains(expected.getLast()), "" + delivered);
            });
            member.commitSync().values().forEach(error -> require(error.isEmpty(), "not acknowledged: " + error));
        }
        requireEqual(expected, delivered, "the delivered jobs");
    }

    private void registersASchemaWithANewId() {
        var reply = Takhin.on(node, "schema register new - --type json -o json", "{\"type\":\"boolean\"}");
        int id = Takhin.parse(reply).required("id").asInt();
        require(id > facts.schemaId(), "the new schema id " + id + " does not follow " + facts.schemaId());
    }
}
