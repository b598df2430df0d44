package io.takhin.cli.command;

import io.takhin.cli.console.Console;
import io.takhin.cli.console.Prompt;
import io.takhin.cli.console.Style;
import io.takhin.cli.output.Renderer;
import io.takhin.cli.output.TerminalWidth;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.ChangeReport;
import io.takhin.common.admin.Consequence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a command: its options and arguments, and its output. Used only by the command's thread. */
public final class Invocation {

    private final Map<Object, Object> values;
    private final Globals globals;
    private final Console console;
    private final List<String> closingLines = new ArrayList<>();
    private final Set<String> warned = new HashSet<>();

    /** Takes the parsed values by option and argument. */
    public Invocation(Map<Object, Object> values, Globals globals, Console console) {
        this.values = values;
        this.globals = globals;
        this.console = console;
    }

    @SuppressWarnings("unchecked") // the parser stores values of the option's type
    public <T> T get(Option<T> option) {
        return (T) value(option);
    }

    @SuppressWarnings("unchecked") // the parser stores values of the argument's type
    public <T> T get(Argument<T> argument) {
        return (T) value(argument);
    }

    /** The global options. */
    public Globals globals() {
        return globals;
    }

    /** Streams and environment. */
    public Console console() {
        return console;
    }

    /** A copy of this invocation with other streams or another environment. */
    public Invocation on(Console other) {
        return new Invocation(values, globals, other);
    }

    /** Colours for standard output. */
    public Style style() {
        return Style.of(globals.color(), console.env(), console.attached().out());
    }

    /** Prints a reply in the selected output form and flushes. The consequences of a change are warnings too. */
    public <R extends Record> void print(View<R> view, R reply) throws IOException {
        if (reply instanceof ChangeReport report) {
            warnOf(report.consequences());
        }
        new Renderer(console.out(), style(), this::columns, console.attached().out())
                .print(globals.output(), view, reply);
    }

    private int columns() {
        return console.attached().out() ? TerminalWidth.of(console.env()) : TerminalWidth.UNLIMITED;
    }

    /** Prints a note on standard error, unless {@code --quiet} is given. */
    public void note(String line) {
        if (!globals.quiet()) {
            console.err().println(Text.printable(line));
        }
    }

    /** Prints a warning on standard error, even with {@code --quiet}. */
    public void warn(String line) {
        console.err().println("warning: " + Text.printable(line));
    }

    /** Warns of each consequence of a change, unless this run has done so before. */
    public void warnOf(@Nullable List<Consequence> consequences) {
        if (consequences != null) {
            consequences.stream().map(Consequence::message).filter(warned::add).forEach(this::warn);
        }
    }

    /**
     * Makes a change. Unless {@code --yes} is given, a dry run comes first, and a change that loses data has to be
     * confirmed.
     *
     * @param request sends the request, as a dry run if true
     */
    public <R extends ChangeReport> R change(boolean dryRun, String question, Function<Boolean, R> request)
            throws InterruptedException {
        if (!dryRun && !globals.yes()) {
            var consequences = request.apply(true).consequences();
            if (consequences != null && Consequence.anyLoss(consequences)) {
                confirmLoss(question, consequences, () -> request.apply(true).consequences());
            }
        }
        return request.apply(dryRun);
    }

    /**
     * Shows consequences and asks for confirmation. A question can stay open for hours while records arrive, so it is
     * asked again as long as the loss has grown substantially meanwhile.
     *
     * @param current gets the consequences by another dry run
     */
    public void confirmLoss(
            String question, @Nullable List<Consequence> first, Supplier<@Nullable List<Consequence>> current)
            throws InterruptedException {
        var shown = first;
        while (true) {
            warnOf(shown);
            confirm(question);
            var now = globals.yes() ? shown : current.get();
            if (!Consequence.hasGrown(shown, now)) {
                return;
            }
            warn("records have arrived since the question, so nothing was changed yet");
            shown = now;
        }
    }

    /** Adds a line to print on standard error after everything else, including an error. */
    public void closeWith(String line) {
        closingLines.add(Text.printable(line));
    }

    /** The lines to print last on standard error. */
    public List<String> closingLines() {
        return List.copyOf(closingLines);
    }

    /**
     * Asks for confirmation unless {@code --yes} is given.
     *
     * @throws io.takhin.common.error.TakhinException with REFUSED if not confirmed, or without a terminal
     */
    public void confirm(String question) throws InterruptedException {
        if (!globals.yes()) {
            new Prompt(console).confirm(Text.printable(question));
        }
    }

    private Object value(Object key) {
        var value = values.get(key);
        if (value == null) {
            throw new IllegalStateException("the command does not declare " + key);
        }
        return value;
    }
}
