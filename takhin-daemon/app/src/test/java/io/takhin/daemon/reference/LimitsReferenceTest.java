package io.takhin.daemon.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.takhin.common.config.Configuration;
import io.takhin.common.config.Limit;
import io.takhin.common.config.Setting;
import io.takhin.common.json.Doc;
import io.takhin.daemon.ClassFileText;
import io.takhin.daemon.MainClasses;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The page of limits that is checked in is what the code says now. */
class LimitsReferenceTest {

    private static final String COMMAND = "mvn -pl takhin-daemon/app -am test -Dtest=LimitsReferenceTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dtakhin.references=write";

    /** Tests run in their module's directory. */
    private static final Path PAGE = Clone.file("docs/reference/limits.md");

    private static final Path ORDINARY_USE = Path.of("src", "test", "resources", "ordinary-use.txt");

    private static final String START = """
        # Limits

        Limits on requests and data of clients and other nodes, and what happens at each limit. The last column estimates what the largest ordinary deployment needs; [divergence.md](divergence.md#measured-differences) has
        the requests that were compared with Kafka. This page is generated from the code by a test.

        ## Settings

        Keys of the [configuration](configuration.md).

        | key | default | limit on | at the limit | largest ordinary use |
        |---|---|---|---|---|
        """;

    private static final String CONSTANTS = """

        ## Fixed limits

        | limit on | value | at the limit | largest ordinary use |
        |---|---|---|---|
        """;

    private static final String MEMORY = """

        ## Memory

        Data of clients and other nodes on the heap is accounted for in pools. The size of a pool is the setting above or this share of the heap, whichever is less. The shares add up to 90 %.
        The rest is for the node itself. With a heap of 1.2 GiB or more, that includes a buffer of 512 KiB for each partition of a coordinator that the node leads.
        If a Kafka listener of a node has TLS, other pools make room for its connections; the figures on this page are those without TLS. While the cluster has a mirror, the pools of mirrors are taken from `kafka-requests`.
        Outside this budget is one oversized item in each pool. A response or a snapshot can have a quarter of the heap.
        `/metrics` shows the usage of the pools, except for `tls-connections`, `mirror-producers`, `peer-messages`, `fetch-sessions`, `compaction`, `partitions` and `open-logs`.

        | pool | share of the heap | with a mirror | with TLS | with both |
        |---|---|---|---|---|
        """;

    private static final String STATE = """

        Requests and frames above 8 MiB are received outside the heap, in the pool `large-batches`, so that they wait only for each other. It has the size of a fifth of the heap, which also limits their size: a batch of 64 MiB needs a heap of 384 MiB.
        While one waits, a Kafka request that arrives too slowly to be complete within `kafka.receiveTimeout` is dropped; a faster one keeps its memory until it is answered.
        Responses of a mirror's source use that pool too if they exceed 8 MiB or half of `mirror-responses`. Replicas assemble, copy and compact large batches
        outside the heap. A batch that the node must recompress because of the topic's `compression.type`, and a single block of Snappy, which is what librdkafka writes, can have a third of the pool `compaction` after decompression, and 32 MiB at most. TLS does not lower the limit for Snappy.

        Pools whose names end with `-state` are for what clients make a node remember for hours or days. `takhin health` warns at 70 % (`state-large`). To raise the limits, give all nodes a larger heap: any node may have to take over the state of all others.

        **Producers.** A partition remembers a producer for `storage.producerIdExpiry` after its last append, under memory pressure for at least 15 minutes, and always while its transaction is open. The leader's clock counts, so keep the nodes' clocks synchronized.
        From 65 % of the pool on, the longest idle ones are forgotten, in steps of at least 1 %. As in Kafka, a forgotten producer continues without an error, and a batch that it still retries is stored twice.
        A producer takes about 20 bytes in each partition that it has written to, and 3 more for each further batch, up to sixteen.
        A node sustains these numbers of new producers a minute without a warning, and proportionally more with a larger heap. A producer that writes to several partitions counts once for each.

        | heap | with one batch each | with sixteen or more |
        |---|---|---|
        | 128 MiB, the smallest default | 25,000 | 7,000 |
        | 384 MiB | 75,000 | 21,000 |

        If the producers of the last 15 minutes fill 80 % of the pool, those that are new to a partition are delayed and `takhin health` reports `producers-delayed`.
        Their batches are refused with NOT_ENOUGH_REPLICAS, or OVERLOADED for `takhin produce`, which clients retry until their own timeout or number of retries is reached.
        By default that is minutes for the Java client and librdkafka, but only three retries for Sarama and five for kafkajs.
        Remembered producers continue, and keep the offsets of five batches, or of one if they outgrow the pool. Producers without idempotence, and partitions whose producers take less than 1 KiB, are never delayed.

        **Consumer groups and transactional ids.** A heap of 384 MiB holds about 100,000 committed offsets and 7,000 transactional ids. Committed offsets are never evicted. Idle transactional ids expire after 15 minutes instead of `transactions.idExpiration` from 50 % on, and
        after 5 minutes at 70 %. At the limit, requests that would enlarge this state are refused with POLICY_VIOLATION, which clients report instead of retrying; updates, deletions and expirations continue. From 80 % on, each client id can create new consumer groups or transactional ids
        for another 2 % of the limit, and each user at one address for 4 %, until the usage has fallen to 70 %. So a client that creates them without end is refused while others can still start. At 90 % all new ones are refused, so that
        existing ones can still grow. That level can still be reached by one application: from three addresses, or by adding offsets to many existing groups. Then `takhin group delete` makes room. From 60 % on, none can grow beyond half of the limit. Each node of a cluster may use the part of the share that corresponds to the consumer groups and transactional ids that it coordinates.
        """;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES) // It reads all classes.
    void reportsEveryLimit() throws IOException {
        // When
        var page = START
                + lines(Arrays.stream(Configuration.class.getRecordComponents())
                        .flatMap(LimitsReferenceTest::keys)
                        .map(LimitsReferenceTest::withOrdinaryUse))
                + CONSTANTS
                + lines(constants().map(LimitsReferenceTest::withOrdinaryUse))
                + MEMORY
                + lines(Arrays.stream(MemoryShare.values())
                        .map(share -> "| `%s` | %d %% | %d %% | %d %% | %d %% |"
                                .formatted(
                                        share.poolName(),
                                        share.percent(false, false),
                                        share.percent(false, true),
                                        share.percent(true, false),
                                        share.percent(true, true))))
                + STATE;
        if ("write".equals(System.getProperty("takhin.references"))) {
            Files.writeString(PAGE, page);
        }

        // Then
        var present = Files.exists(PAGE) ? Files.readString(PAGE) : "";
        assertEquals(page, present, () -> "docs/reference/limits.md is stale; regenerate it: " + COMMAND);
    }

    @Test
    void hasALimitForEveryKeyThatIsCalledAMaximum() {
        // When
        var unmarked = Arrays.stream(Configuration.class.getRecordComponents())
                .flatMap(section -> Arrays.stream(section.getType().getRecordComponents()))
                .filter(key -> key.getName().startsWith("max") && key.getAnnotation(Limit.class) == null)
                .map(key -> key.getDeclaringRecord().getSimpleName() + "." + key.getName())
                .toList();

        // Then
        assertEquals(List.of(), unmarked);
    }

    /** Adds the last cell to a row, from a file that must have a line for every limit. */
    private static String withOrdinaryUse(String row) {
        try (var lines = Files.lines(ORDINARY_USE)) {
            var cells = lines.map(line -> line.split(" [|] ", 2))
                    .filter(line -> row.startsWith("| " + line[0]))
                    .max(Comparator.comparingInt(line -> line[0].length()))
                    .orElseThrow(() -> new AssertionError("add a line to " + ORDINARY_USE + " for " + row));
            return row + " " + cells[1] + " |";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String lines(Stream<String> lines) {
        return String.join("\n", lines.toList()) + "\n";
    }

    private static Stream<String> keys(RecordComponent section) {
        return Arrays.stream(section.getType().getRecordComponents())
                .filter(key -> key.getAnnotation(Limit.class) != null)
                .map(key -> "| `%s.%s` | %s | %s | %s |"
                        .formatted(
                                section.getName(),
                                key.getName(),
                                key.getAnnotation(Setting.class).value(),
                                firstSentence(key.getAnnotation(Doc.class).value()),
                                key.getAnnotation(Limit.class).value()));
    }

    private static String firstSentence(String text) {
        return text.split("[.;] |[.]$", 2)[0];
    }

    private static Stream<String> constants() {
        var annotation = List.of(Limit.class.descriptorString());
        var fields = new ClassFileImporter()
                        .withImportOption(new MainClasses())
                        .withImportOption(location -> ClassFileText.mayContain(location, annotation))
                        .importPackages("io.takhin")
                        .stream()
                        .flatMap(type -> type.getFields().stream())
                        .filter(field -> field.isAnnotatedWith(Limit.class))
                        .map(JavaField::reflect)
                        .filter(field ->
                                !field.getDeclaringClass().isRecord() || Modifier.isStatic(field.getModifiers()))
                        .toList();
        assertTrue(fields.size() > 10, "no constants found");
        return fields.stream()
                .map(field -> {
                    var limit = field.getAnnotation(Limit.class);
                    return "| %s | %s | %s |".formatted(limit.of(), value(field), limit.value());
                })
                .sorted();
    }

    private static String value(Field field) {
        try {
            field.setAccessible(true);
            var value = field.get(null);
            boolean bytes = field.getName().contains("BYTES");
            return value instanceof Duration duration
                    ? duration.toHours() + " h"
                    : bytes ? size(((Number) value).longValue()) : String.valueOf(value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String size(long bytes) {
        if (bytes % (1 << 10) != 0) {
            return bytes + " bytes";
        }
        return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
    }
}
