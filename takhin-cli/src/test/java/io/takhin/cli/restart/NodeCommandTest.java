package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeCommandTest {

    private static Journal.Node node(String id, String host) {
        return new Journal.Node(id, host, Journal.Stage.PENDING, "", 0, "", null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"db-1.example.com", "10.0.0.1", "::1", "fe80::1%eth0"})
    void fillsInPlaceholdersAndLeavesTheBracesOfTheShell(String host) {
        assertEquals(
                "ssh " + host + " '${HOME}/restart 7' {a,b} {}",
                NodeCommand.parse("ssh {host} '${HOME}/restart {id}' {a,b} {}").of(node("7", host)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a;b", "$(b)", "`b`", "a'b", "a\"b", "-v", "a\nb", "*", "~", "a/b", "{id}"})
    void refusesAHostThatIsNotPlainText(String host) {
        // When
        var error = assertThrows(
                TakhinException.class, () -> NodeCommand.parse("ssh {host}").of(node("1", host)));

        // Then
        assertEquals(ErrorCode.REFUSED, error.error().code());
    }

    @ParameterizedTest
    @ValueSource(strings = {" ", "ssh {hots}", "ssh {HOST}"})
    void refusesAnEmptyCommandAndUnknownPlaceholders(String text) {
        assertThrows(IllegalArgumentException.class, () -> NodeCommand.parse(text));
    }

    @Test
    void refusesOneCommandForTwoNodes() {
        // Given
        var nodes = List.of(node("1", "db1"), node("2", "db1"));

        // When
        var error = assertThrows(
                TakhinException.class,
                () -> NodeCommand.parse("ssh {host} reboot").requireDistinct("--run", nodes));

        // Then
        assertEquals("--run is the same command for node 1 and node 2", error.getMessage());
    }
}
