package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.Generations;
import io.takhin.daemon.core.metadata.MirrorLink;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class SourceDeletionsTest {

    private static final TopicState KEPT = copy("kept", 1);
    private static final TopicState GONE = copy("gone", 2);
    private static final SourceLayout UNKNOWN = refusing(Errors.UNKNOWN_TOPIC_OR_PARTITION);

    private static TopicState copy(String name, int id) {
        var link = new MirrorLink("old", new Uuid(7, id).toString());
        return new TopicState(
                new TopicId(8, id), name, List.of(0), 1, new TreeMap<>(), 0, null, link, Generations.NONE);
    }

    private static SourceLayout showing(String name, int id) {
        var topic = new SourceLayout.Topic(name, new Uuid(7, id), 1, Map.of());
        return new SourceLayout("source", List.of(), new TreeMap<>(Map.of(name, topic)), Map.of());
    }

    private static SourceLayout refusing(Errors error) {
        return new SourceLayout("source", List.of(), new TreeMap<>(), Map.of("gone", error));
    }

    private static List<TopicState> deleted(SourceLayout... answers) throws IOException {
        return SourceDeletions.among(List.of(KEPT, GONE), showing("kept", 1), _ -> List.of(answers));
    }

    @Test
    void findsATopicThatEveryBrokerLacksOrHasWithAnotherId() throws IOException {
        assertEquals(List.of(GONE), deleted(UNKNOWN, showing("gone", 3)));
    }

    @Test
    void keepsATopicThatOneBrokerHas() throws IOException {
        assertEquals(List.of(), deleted(UNKNOWN, showing("gone", 2)));
    }

    @Test
    void keepsATopicThatTheMirrorMayNoLongerSee() throws IOException {
        assertEquals(List.of(), deleted(refusing(Errors.TOPIC_AUTHORIZATION_FAILED)));
    }

    @Test
    void keepsATopicIfNoBrokerWasAsked() throws IOException {
        assertEquals(List.of(), deleted());
    }

    @Test
    void takesNoTopicWithoutAnIdAsProofThatTheSourceHasItsData() {
        var link = new MirrorLink("old", Uuid.ZERO_UUID.toString());
        var copy = new TopicState(
                new TopicId(8, 1), "kept", List.of(0), 1, new TreeMap<>(), 0, null, link, Generations.NONE);
        assertThrows(
                IOException.class,
                () -> SourceDeletions.among(List.of(copy, GONE), showing("kept", 1), _ -> List.of(UNKNOWN)));
    }

    @Test
    void keepsAllTopicsIfTheSourceHasLostAll() {
        assertThrows(IOException.class, () -> SourceDeletions.among(List.of(GONE), UNKNOWN, _ -> List.of(UNKNOWN)));
    }
}
