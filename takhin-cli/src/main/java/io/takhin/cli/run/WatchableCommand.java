package io.takhin.cli.run;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.output.OutputForm;
import io.takhin.cli.output.TerminalWidth;
import io.takhin.cli.output.Text;
import io.takhin.common.Pause;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;

/**
 * Adds {@code --watch} to a command that prints a state: repeats it until it is interrupted. On a terminal each output
 * replaces the previous one, and the last one stays; elsewhere they follow each other.
 */
record WatchableCommand(Command command) implements Command {

    private static final long INTERVAL_S = 2;

    private static final Option<Boolean> WATCH =
            Option.flag("-w, --watch", "repeat it every " + INTERVAL_S + "s until Ctrl-C");

    private static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";
    private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";

    @Override
    public Description description() {
        return command.description().withOption(WATCH);
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        if (!invocation.get(WATCH)) {
            command.run(invocation);
            return;
        }
        var console = invocation.console();
        boolean repaints = console.attached().out()
                && !console.env().getOrDefault("TERM", "dumb").equals("dumb");
        if (repaints) {
            repaint(invocation);
        } else {
            repeat(invocation);
        }
    }

    private void repeat(Invocation invocation) throws IOException, InterruptedException {
        var form = invocation.globals().output();
        boolean spaced = form == OutputForm.TABLE || form == OutputForm.WIDE;
        var problem = take(invocation, false);
        while (true) {
            if (!problem.isEmpty()) {
                invocation.note(problem);
            }
            Pause.of(Duration.ofSeconds(INTERVAL_S));
            if (spaced) {
                invocation.console().out().write('\n');
            }
            problem = take(invocation, true);
        }
    }

    private void repaint(Invocation invocation) throws IOException, InterruptedException {
        var console = invocation.console();
        var shown = new ByteArrayOutputStream();
        var problem = take(resized(invocation, shown, TerminalWidth.size()), false);
        console.print(ENTER);
        try {
            while (true) {
                var size = TerminalWidth.size();
                console.print(picture(invocation, shown.toString(StandardCharsets.UTF_8), problem, size.rows()));
                Pause.of(Duration.ofSeconds(INTERVAL_S));
                var next = new ByteArrayOutputStream();
                problem = take(resized(invocation, next, TerminalWidth.size()), true);
                shown = next.size() > 0 ? next : shown;
            }
        } finally {
            console.print(LEAVE);
            shown.writeTo(console.out());
            console.out().flush();
        }
    }

    /** Overwrites the previous picture in one write, line by line, so that nothing flickers. */
    private static String picture(Invocation invocation, String text, String problem, int rows) {
        var lines = text.lines().toList();
        int room = Math.max(1, rows - 2);
        var picture = new StringBuilder("\u001b[H");
        picture.append(
                        problem.isEmpty()
                                ? invocation
                                        .style()
                                        .dim(invocation
                                                        .console()
                                                        .clock()
                                                        .instant()
                                                        .truncatedTo(ChronoUnit.SECONDS)
                                                + "  every " + INTERVAL_S + "s, Ctrl-C ends")
                                : invocation.style().red(problem))
                .append("\u001b[K\r\n");
        int count = lines.size() <= room ? lines.size() : room - 1;
        lines.stream().limit(count).forEach(line -> picture.append(line).append("\u001b[K\r\n"));
        if (count < lines.size()) {
            picture.append(Text.count(lines.size() - count, "more line"));
        }
        return picture.append("\u001b[J").toString();
    }

    /**
     * Runs the command once. Returns the message of a transient failure, else an empty text.
     *
     * @param again whether it has succeeded before; an unreachable cluster ends only the first run
     */
    private String take(Invocation invocation, boolean again) throws IOException, InterruptedException {
        try {
            command.run(invocation);
            return "";
        } catch (TakhinException e) {
            if (Thread.interrupted()) {
                throw (InterruptedException) new InterruptedException().initCause(e);
            }
            var error = e.error();
            if (error.code() != ErrorCode.CONDITION_FALSE && !(again && error.retryable())) {
                throw e;
            }
            return Text.printable(error.message());
        }
    }

    private static Invocation resized(Invocation invocation, ByteArrayOutputStream out, TerminalWidth.Size size) {
        var console = invocation.console();
        Map<String, String> env = new HashMap<>(console.env());
        env.put("COLUMNS", String.valueOf(size.columns()));
        return invocation.on(console.withOut(out).withEnv(env));
    }
}
