package io.takhin.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Replies;
import io.takhin.cli.fake.TerminalWindow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The REPL on a terminal, controlled with tmux. Its cluster is unreachable. */
@Tag("long")
class ReplIT {

    private static final String PROMPT = "127.0.0.1:1 (unreachable)>";

    /** This class runs first, while the other test process makes the start cache. */
    private static final List<String> REPL = ProgramCommand.withoutCache(List.of("repl"));

    @TempDir
    private Path home;

    private TerminalWindow window;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        new CliRun(Replies.topics())
                .env("HOME", home.toString())
                .env("TAKHIN_BOOTSTRAP", "127.0.0.1:1")
                .run("topic", "list");
        window = new TerminalWindow(
                home,
                100,
                24,
                // Ctrl-C signals all processes on the terminal while a command runs; this script must survive it.
                "trap : INT\nexport HOME='" + home + "' TAKHIN_BOOTSTRAP=127.0.0.1:1 PAGER='echo paged: && head -1'\n"
                        + "cd \"$HOME\"\nunset NO_COLOR XDG_CACHE_HOME XDG_CONFIG_HOME XDG_STATE_HOME TAKHIN_CONTEXT\n"
                        + "'" + String.join("' '", REPL) + "'\n"
                        + "echo ended with $?\nread -r _\n");
        window.type("typed early"); // typed before the first prompt
        window.await(PROMPT + " typed early");
        window.key("C-u");
        window.awaitLast(PROMPT);
    }

    /** Runs a line and waits for the next prompt. Before it, the terminal handles keys such as Ctrl-D, not JLine. */
    private void run(String line) throws IOException, InterruptedException {
        window.type(line);
        window.awaitLast(line);
        window.key("Enter");
        window.awaitLast(PROMPT);
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        if (window != null) {
            window.close();
        }
    }

    @Test
    void runsCommandsCompletesThemAndLeavesWithTheLastStatus() throws IOException, InterruptedException {
        // Given
        window.type("vers");
        window.key("Tab");
        window.await(PROMPT + " version");
        window.key("Enter");
        window.await("\ntakhin ");
        window.awaitLast(PROMPT);

        // When
        window.type("topic desc");
        window.key("Tab");
        window.type("or");
        window.key("Tab");
        window.await(PROMPT + " topic describe orders");
        int row = window.cursorRow();
        window.key("C-c");
        window.awaitCursorBelow(row);
        window.await("orders\n" + PROMPT);
        window.enter("context show 'no");
        window.await("'no\n>");
        window.enter("where'");
        window.await("is not a valid context name");
        window.await("letter or digit\n" + PROMPT);
        window.key("C-d");

        // Then
        window.await("ended with 2");
    }

    @Test
    void passesOutputToTheShellAndLeavesWithExit() throws IOException, InterruptedException {
        // Given
        var file = home.resolve("out.txt");

        // When
        window.enter("help topic list | grep -c internal");
        window.await("\n2\n" + PROMPT);
        window.enter("version > '" + file + "'");
        window.await("out.txt'\n" + PROMPT);
        window.type("consume orders --from ea");
        window.key("Tab");
        window.await("--from earliest");
        window.key("C-u");
        window.type("format check <ou");
        window.key("Tab");
        window.await("format check <out.txt");
        window.key("C-u");
        window.type("!cat ou");
        window.key("Tab");
        window.await("!cat out.txt");
        window.enter("| tr a-z A-Z");
        window.await("\nTAKHIN ");
        window.awaitLast(PROMPT);
        run("history");
        window.await("2  version >");
        window.enter("exit");

        // Then
        window.await("ended with 0");
        assertTrue(Files.readString(file).startsWith("takhin "));
    }

    @Test
    void startsOnATerminalWithoutAnEntryInTerminfo() throws IOException, InterruptedException {
        // When
        Files.writeString(home.resolve("again.sh"), "TERM=no-such-term exec '" + String.join("' '", REPL) + "'\n");
        run("!clear; sh again.sh");
        window.enter("context list");

        // Then
        window.await("NAME");
        assertFalse(window.screen().contains("java."), window.screen());
    }

    @Test
    void cancelsTheRunningCommandAtCtrlCAndContinues() throws IOException, InterruptedException {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // Given: a command that has connected, so it is running
            silent.setSoTimeout(60_000);
            window.enter("wait ready --timeout 10m --bootstrap 127.0.0.1:" + silent.getLocalPort());
            try (var _ = silent.accept()) {

                // When
                window.key("C-c");
                window.await("^C\n" + PROMPT);
            }
        }
        window.key("C-d");

        // Then
        window.await("ended with 130");
    }

    @Test
    void keepsAHistoryWithoutSecretsForItsOwnerAlone() throws IOException, InterruptedException {
        // Given
        run("version");
        run("format check '%v' -q --context password-x");
        run("context list");
        run("nonsense");
        window.await("unknown command \"nonsense\"");

        // When
        window.key("C-d");
        window.await("ended with 2");

        // Then
        var file = home.resolve(".local/state/takhin/history");
        assertEquals(List.of("version", "context list", "nonsense"), Files.readAllLines(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void showsLongOutputThroughThePagerAndWrongWordsInRed() throws IOException, InterruptedException {
        // Given
        window.type("topic create --help");

        // When
        window.key("Enter");

        // Then
        window.await("paged:\ntakhin topic create - create topics\n" + PROMPT);
        window.type("topic crate x");
        window.awaitColored("topic \u001b[31mcrate");
        assertFalse(window.screen().contains("Usage:"));
    }

    @Test
    void asksBeforeItForgetsAContext() throws IOException, InterruptedException {
        // Given
        window.enter("context add here --bootstrap 127.0.0.1:1 --protected");
        window.await("created: context here");
        window.awaitLast(PROMPT);

        // When
        window.enter("context remove here");
        window.await("? [y/N]");
        window.enter("n");

        // Then
        window.await("not confirmed, nothing was changed");
        window.await("nothing was changed\n" + PROMPT);
        assertTrue(
                Files.readString(home.resolve(".config/takhin/contexts.yaml")).contains("here:"));
    }

    @Test
    void runsPastedLinesOneAfterTheOther() throws IOException, InterruptedException {
        // Given
        window.paste("takhin version\ncontext list\n");

        // When
        window.key("Enter");

        // Then
        window.await("\ntakhin ");
        window.await("NAME");
    }
}
