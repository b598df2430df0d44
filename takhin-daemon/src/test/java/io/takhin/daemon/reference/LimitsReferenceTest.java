package io.takhin.daemon.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.takhin.common.config.Configuration;
import io.takhin.common.config.Limit;
import io.takhin.common.config.Setting;
import io.takhin.common.json.Doc;
import io.takhin.daemon.memory.MemoryShare;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page of limits that is checked in is what the code says now. */
class LimitsReferenceTest {

    private static final String COMMAND = "mvn -pl takhin-daemon -am test -Dtest=LimitsReferenceTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dtakhin.references=write";

    /** Tests run in their module's directory. */
    private static final Path PAGE = Path.of("..", "docs", "limits.md");

    private static final String START = """
        # Limits

        Limits on requests and data of clients and other nodes, and what happens at each limit. This page is generated from the code by a test.

        ## Settings

        Keys of the [configuration](configuration.md).

        | key | default | limit on | at the limit |
        |---|---|---|---|
        """;

    private static final String CONSTANTS = """

        ## Fixed limits

        | limit on | value | at the limit |
        |---|---|---|
        """;

    private static final String MEMORY = """

        ## Memory

        Data of clients and other nodes on the heap is accounted for in pools. The size of a pool is the setting above or this share of the heap, whichever is less, so that more than
        a quarter of the heap remains for other objects. `/metrics` shows the usage of each pool, and how often a request timed out waiting for memory.

        | pool | share of the heap |
        |---|---|
        """;

    private static final String STATE = """

        Pools whose names end with `-state` are for what clients make a node remember for hours or days. At the limit, requests that would enlarge this state are refused with POLICY_VIOLATION, which
        clients report instead of retrying; updates, deletions and expirations continue. New consumer groups and transactional ids are refused at 80 % already, so that existing ones can still grow.
        From 60 % on, no consumer group or transactional id can grow beyond half of the limit, and no partition remembers more new producers than that.
        From 50 % on, idempotent producers are forgotten after 15 idle minutes instead of `storage.producerIdExpiry`, and transactional ids instead of `transactions.idExpiration`. A producer with a `delivery.timeout.ms` of more than 15 minutes could then write a batch twice after a long interruption.
        `takhin health` warns at 70 % (`state-large`). To raise the limits, give all nodes a larger heap: any node may have to take over the state of all others. Until then, each node of a cluster may
        use the part of the share that corresponds to the consumer groups and transactional ids that it coordinates.
        """;

    @Test
    void reportsEveryLimit() throws IOException {
        // When
        var page = START
                + lines(Arrays.stream(Configuration.class.getRecordComponents()).flatMap(LimitsReferenceTest::keys))
                + CONSTANTS
                + lines(constants())
                + MEMORY
                + lines(Arrays.stream(MemoryShare.values())
                        .map(share -> "| `%s` | %d %% |".formatted(share.poolName(), share.of(100))))
                + STATE;
        if ("write".equals(System.getProperty("takhin.references"))) {
            Files.writeString(PAGE, page);
        }

        // Then
        var present = Files.exists(PAGE) ? Files.readString(PAGE) : "";
        assertEquals(page, present, () -> "docs/limits.md is stale; regenerate it: " + COMMAND);
    }

    @Test
    void hasALimitForEveryKeyThatIsCalledAMaximum() {
        // When
        var unmarked = Arrays.stream(Configuration.class.getRecordComponents())
                .flatMap(section -> Arrays.stream(section.getType().getRecordComponents()))
                .filter(key -> key.getName().endsWith("Max") && key.getAnnotation(Limit.class) == null)
                .map(key -> key.getDeclaringRecord().getSimpleName() + "." + key.getName())
                .toList();

        // Then
        assertEquals(List.of(), unmarked);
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
        var fields = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.takhin").stream()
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
        return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
    }
}
