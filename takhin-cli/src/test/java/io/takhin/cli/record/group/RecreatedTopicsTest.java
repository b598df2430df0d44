package io.takhin.cli.record.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecreatedTopicsTest {

    private final Map<String, String> ids = new HashMap<>(Map.of("orders", "first"));
    private final List<String> warnings = new ArrayList<>();
    private long nowNs;
    private long lookupNs;
    private final RecreatedTopics topics =
            new RecreatedTopics("billing", List.of("orders", "later"), this::idOf, warnings::add, () -> nowNs);

    @Test
    void warnsOnceOfATopicThatWasCreatedAgain() {
        // Given
        ids.remove("orders");
        topics.check();
        ids.put("orders", "second");

        // When
        nowNs += TimeUnit.SECONDS.toNanos(5);
        topics.checkIfDue();
        var whenDue = List.copyOf(warnings);
        topics.check();

        // Then
        assertEquals(1, whenDue.size());
        assertEquals(whenDue, warnings);
        assertTrue(warnings.getFirst().startsWith("topic orders was deleted and created again"), warnings::toString);
    }

    @Test
    void doesNotWarnOfATopicThatIsCreatedForTheFirstTime() {
        // When
        ids.put("later", "first");
        topics.check();

        // Then
        assertEquals(List.of(), warnings);
    }

    @Test
    void leavesTimeForPollsAfterASlowCheck() {
        // Given
        lookupNs = TimeUnit.SECONDS.toNanos(3);
        nowNs += TimeUnit.SECONDS.toNanos(5);
        topics.checkIfDue();
        long checkedNs = nowNs;

        // When
        topics.checkIfDue();

        // Then
        assertEquals(checkedNs, nowNs);
    }

    private String idOf(String topic) {
        nowNs += lookupNs;
        return Optional.ofNullable(ids.get(topic)).orElseThrow(() -> TakhinException.of(ErrorCode.NOT_FOUND, topic));
    }
}
