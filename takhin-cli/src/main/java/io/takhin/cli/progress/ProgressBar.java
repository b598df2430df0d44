package io.takhin.cli.progress;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.console.Console;
import io.takhin.cli.output.Text;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Shows the progress of a long operation on standard error: nothing for two seconds, then a bar on a terminal and a
 * line every few seconds elsewhere; nothing with {@code --quiet}. The unit is the caller's: bytes, log entries. Used by
 * one thread.
 */
public final class ProgressBar {

    private static final long NS_PER_SECOND = 1_000_000_000L;
    private static final long QUIET_NS = 2 * NS_PER_SECOND;
    private static final long LINE_NS = 5 * NS_PER_SECOND;
    private static final long BAR_NS = NS_PER_SECOND / 5;
    private static final int BAR_WIDTH = 20;

    /** Assumed width if the terminal does not report one; a bar must not wrap, or it can't be erased. */
    private static final int COLUMNS_DEFAULT = 80;

    private final Console console;
    private final boolean shown;
    private final boolean bar;
    private final int columns;
    private final long startNs;
    private long nextNs;
    private boolean barShown;

    /** Starts the clock. */
    public ProgressBar(Invocation invocation) {
        this.console = invocation.console();
        this.shown = !invocation.globals().quiet();
        this.bar = console.attached().err();
        this.columns = columns(console.env().getOrDefault("COLUMNS", ""));
        this.startNs = console.nanoTime().getAsLong();
        this.nextNs = startNs + QUIET_NS;
    }

    private static int columns(String text) {
        boolean number = !text.isEmpty() && text.length() < 5 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Math.max(BAR_WIDTH, Integer.parseInt(text)) : COLUMNS_DEFAULT;
    }

    /**
     * Updates the progress; cheap to call often.
     *
     * @param done completed units
     * @param total all units; 0 if unknown, then neither bar nor remaining time is shown
     * @param brief text beside the bar
     * @param line text of a line where there is no terminal
     */
    public void at(long done, long total, Supplier<String> brief, Supplier<String> line) {
        long now = shown ? console.nanoTime().getAsLong() : 0;
        if (!shown || now < nextNs) {
            return;
        }
        nextNs = now + (bar ? BAR_NS : LINE_NS);
        if (bar) {
            var text = barText(done, total) + brief.get() + left(done, total, now);
            var fitting = text.length() < columns ? text : text.substring(0, columns - 1);
            console.err().print("\r" + fitting + "\u001b[K");
            console.err().flush();
            barShown = true;
        } else {
            console.err().println(line.get());
        }
    }

    /** Like {@link #at}, for bytes: the line is e.g. "saved 1.5 MB". */
    public void atBytes(String verb, long done, long total) {
        at(done, total, () -> Text.decimalBytes(done), () -> verb + " " + Text.decimalBytes(done));
    }

    /** Erases the bar. */
    public void clear() {
        if (barShown) {
            console.err().print("\r\u001b[K");
            console.err().flush();
            barShown = false;
        }
    }

    /** Erases the bar and prints a summary if the operation took long, or if the summary is always wanted. */
    public void end(Supplier<String> line, boolean always) {
        long now = console.nanoTime().getAsLong();
        clear();
        if (shown && (always || now - startNs >= QUIET_NS)) {
            console.err().println(line.get());
        }
    }

    /** Elapsed time in ns. */
    public long elapsedNs() {
        return console.nanoTime().getAsLong() - startNs;
    }

    private static String barText(long done, long total) {
        if (total <= 0) {
            return "";
        }
        double part = Math.clamp((double) done / total, 0, 1);
        int full = (int) (part * BAR_WIDTH);
        return String.format(
                Locale.ROOT, "[%s%s] %3.0f %%  ", "#".repeat(full), "-".repeat(BAR_WIDTH - full), part * 100);
    }

    /** Remaining time at the average speed so far. */
    private String left(long done, long total, long now) {
        if (done <= 0 || total <= done) {
            return "";
        }
        double leftNs = (double) (now - startNs) / done * (total - done);
        long seconds = Math.round(leftNs / NS_PER_SECOND);
        return seconds < 60
                ? ", " + seconds + " s left"
                : seconds < 3600
                        ? ", " + seconds / 60 + " min left"
                        : ", " + Text.count(seconds / 3600, "hour") + " left";
    }
}
