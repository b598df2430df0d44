package io.takhin.daemon.app.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.layout.EchoLayout;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.util.OpenCloseState;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;
import tools.jackson.databind.json.JsonMapper;

class DaemonLogTest {

    @Test
    void writesALineOfJsonWithTheKeysBesideTheMessage() throws IOException {
        // Given
        var context = new LoggerContext();
        var event = new LoggingEvent(
                "caller",
                context.getLogger("io.takhin.X"),
                Level.WARN,
                "disk \"full\"",
                new IOException("no room"),
                null);
        event.addKeyValuePair(new KeyValuePair("freeBytes", 7L));
        event.addKeyValuePair(new KeyValuePair("topic", "a"));
        event.addKeyValuePair(new KeyValuePair("level", 3));
        var encoder = new JsonLineEncoder();
        encoder.setContext(context);
        encoder.start();

        // When
        var line = new String(encoder.encode(event), StandardCharsets.UTF_8);

        // Then
        assertTrue(line.endsWith("}\n") && line.indexOf('\n') == line.length() - 1, line);
        var json = new JsonMapper().readTree(line);
        assertEquals("disk \"full\"", json.get("message").asString());
        assertEquals("WARN", json.get("level").asString());
        assertEquals(3, json.get("level_").asInt());
        assertEquals(7, json.get("freeBytes").asLong());
        assertTrue(json.get("error").asString().startsWith("java.io.IOException: no room"));
    }

    @Test
    void reportsThePriorityOfEachLineToTheJournal() {
        // Given
        var context = new LoggerContext();
        var lines = new LayoutWrappingEncoder<ILoggingEvent>();
        lines.setLayout(new EchoLayout<>());
        var event = new LoggingEvent("caller", context.getLogger("io.takhin.X"), Level.ERROR, "one\ntwo", null, null);

        // When
        var text = new String(new JournalEncoder(lines).encode(event), StandardCharsets.UTF_8);

        // Then
        assertEquals("<3>[ERROR] one\n<3>two\n", text);
        assertFalse(JournalEncoder.receivesStandardError(Map.of("JOURNAL_STREAM", "1:2")));
        assertFalse(JournalEncoder.receivesStandardError(Map.of()));
    }

    @Test
    void dropsOnlyTheErrorsOfRequestsToAReplicaThatStartsOrCloses() {
        // Given
        var state = new OpenCloseState("log");
        var closed = assertThrows(RuntimeException.class, state::assertOpen);
        var logger = new LoggerContext().getLogger("org.apache.ratis.server.RaftServer$Division");

        // When
        var replies = Stream.of(closed, new ServerNotReadyException("starting"), new IOException("no room"))
                .map(cause ->
                        new LoggingEvent("caller", logger, Level.ERROR, "{}: Failed appendEntries* {}", cause, null))
                .map(new DaemonLog.WithoutEarlyRequests()::decide);

        // Then
        assertEquals(List.of(FilterReply.DENY, FilterReply.DENY, FilterReply.NEUTRAL), replies.toList());
    }

    @Test
    void dropsOnlyTheErrorsOfDeletionsThatTheNextLoadRepeats() {
        // Given
        var logger = new LoggerContext().getLogger("org.apache.kafka.coordinator.group.GroupCoordinatorService");
        var message = "Could not delete offsets for deleted topics {} due to: {}.";

        // When
        var replies = Stream.of(
                        Errors.NOT_COORDINATOR, Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.UNKNOWN_SERVER_ERROR)
                .map(error -> new Object[] {"orders", error.message(), error.exception()})
                .map(arguments -> new LoggingEvent("caller", logger, Level.ERROR, message, null, arguments))
                .map(new DaemonLog.WithoutMissedDeletions()::decide);

        // Then
        assertEquals(List.of(FilterReply.DENY, FilterReply.DENY, FilterReply.NEUTRAL), replies.toList());
    }
}
