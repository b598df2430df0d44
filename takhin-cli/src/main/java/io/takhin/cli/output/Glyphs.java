package io.takhin.cli.output;

import java.util.Locale;
import java.util.Map;

/**
 * Characters for drawing: Unicode blocks if the terminal supports them, else ASCII.
 *
 * @param levels columns of a sparkline, from empty to full
 * @param eighths cells of a bar, from empty to full
 * @param down marks a descending sort
 * @param up marks an ascending sort
 * @param mark points at a value
 */
public record Glyphs(String levels, String eighths, String down, String up, String mark) {

    /** For UTF-8 locales. */
    public static final Glyphs UNICODE = new Glyphs("▁▂▃▄▅▆▇█", " ▏▎▍▌▋▊▉█", "▾", "▴", "◂");

    /** For all other locales. */
    public static final Glyphs ASCII = new Glyphs("_.:-=+*#", "        #", "v", "^", "<");

    /** Selects by the locale in the environment, in the order of the C library. */
    public static Glyphs of(Map<String, String> env) {
        for (var name : new String[] {"LC_ALL", "LC_CTYPE", "LANG"}) {
            var locale = env.getOrDefault(name, "");
            if (!locale.isEmpty()) {
                var lower = locale.toLowerCase(Locale.ROOT);
                return lower.contains("utf-8") || lower.contains("utf8") ? UNICODE : ASCII;
            }
        }
        return ASCII;
    }

    /** A sparkline of the last values, the newest on the right, scaled to their maximum. */
    public String spark(double[] values, int width) {
        int count = Math.min(width, values.length);
        double most = 0;
        for (int i = values.length - count; i < values.length; i++) {
            most = Math.max(most, values[i]);
        }
        var text = new StringBuilder(" ".repeat(width - count));
        for (int i = values.length - count; i < values.length; i++) {
            int level = most <= 0 ? 0 : (int) Math.ceil(values[i] / most * (levels.length() - 1));
            text.append(levels.charAt(Math.clamp(level, 0, levels.length() - 1)));
        }
        return text.toString();
    }

    /** A bar for a share from 0 to 1; any share above 0 is visible. */
    public String bar(double share, int width) {
        int parts = eighths.length() - 1;
        long filled = Math.round(Math.clamp(share, 0, 1) * width * parts);
        if (filled == 0 && share > 0) {
            filled = 1;
        }
        var full = eighths.substring(parts).repeat((int) (filled / parts));
        int rest = (int) (filled % parts);
        return rest == 0 ? full : (full + eighths.charAt(rest)).stripTrailing();
    }
}
