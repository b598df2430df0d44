package io.takhin.cli.output;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The width of the terminal. Unless the launcher passes it, looking it up starts a process, so it is requested only for
 * output that may be too wide.
 */
public final class TerminalWidth {

    /** Every terminal is assumed to have at least this many columns. */
    public static final int MIN = 60;

    /** A width without a limit. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private static final Size UNKNOWN = new Size(24, UNLIMITED);
    private static final int DIGITS_MAX = 4;
    private static final long TIMEOUT_MS = 500;

    private TerminalWidth() {}

    /** Number of columns, from COLUMNS, the launcher or {@code stty}; {@link #UNLIMITED} if it is unknown. */
    public static int of(Map<String, String> env) {
        int columns = number(env.getOrDefault("COLUMNS", System.getProperty("takhin.columns", "")));
        return columns > 0 ? columns : size().columns();
    }

    /** The size of a terminal. */
    public record Size(int rows, int columns) {}

    /** The current size of the terminal; 24 lines of unlimited width if it is unknown. */
    public static Size size() {
        try {
            var process = new ProcessBuilder("stty", "size")
                    .redirectInput(new File("/dev/tty"))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                return UNKNOWN;
            }
            var size = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            int space = size.indexOf(' ');
            int rows = space < 0 ? 0 : number(size.substring(0, space));
            int columns = number(size.substring(space + 1));
            return new Size(rows > 0 ? rows : UNKNOWN.rows, columns > 0 ? columns : UNLIMITED);
        } catch (IOException e) {
            return UNKNOWN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return UNKNOWN;
        }
    }

    private static int number(String text) {
        boolean number =
                !text.isEmpty() && text.length() <= DIGITS_MAX && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Integer.parseInt(text) : 0;
    }
}
