package io.takhin.daemon.cluster.apply;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/** Creates almost valid entries: truncated, with other numbers and texts, unknown members or damaged bytes. */
final class EntryMutator {

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(?![^\"]*\"[,:}\\]])");
    private static final Pattern TEXT = Pattern.compile("\"[^\"]*\"");
    private static final List<String> NUMBERS = List.of(
            "-1",
            "0",
            "1",
            "2147483647",
            "-2147483648",
            "9223372036854775807",
            "-9223372036854775808",
            "1e9",
            "0.5",
            "99999999999999999999");
    private static final List<String> TEXTS = List.of(
            "\"\"",
            "\"x\"",
            "null",
            "{}",
            "[]",
            "[null]",
            "7",
            "\"" + "y".repeat(3000) + "\"",
            "\"\\u0000\"",
            "\"../..\"");

    private final Random random;

    EntryMutator(Random random) {
        this.random = random;
    }

    /** An entry with one to three changes. */
    byte[] mutate(byte[] entry) {
        var next = entry;
        for (int changes = 1 + random.nextInt(3); changes > 0 && next.length > 0; changes--) {
            next = once(next);
        }
        return next;
    }

    private byte[] once(byte[] entry) {
        var text = new String(entry, StandardCharsets.ISO_8859_1);
        return switch (random.nextInt(7)) {
            case 0 -> text.substring(0, random.nextInt(text.length())).getBytes(StandardCharsets.ISO_8859_1);
            case 1, 2 -> replaced(text, NUMBER, NUMBERS);
            case 3 -> replaced(text, TEXT, TEXTS);
            case 4 -> text.replaceFirst("\\{", "{\"unknown\":1,").getBytes(StandardCharsets.ISO_8859_1);
            case 5 -> (text + text).getBytes(StandardCharsets.ISO_8859_1);
            default -> {
                var damaged = entry.clone();
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
                yield damaged;
            }
        };
    }

    private byte[] replaced(String text, Pattern what, List<String> by) {
        var found = what.matcher(text).results().toList();
        if (found.isEmpty()) {
            return text.getBytes(StandardCharsets.ISO_8859_1);
        }
        var one = found.get(random.nextInt(found.size()));
        return (text.substring(0, one.start()) + by.get(random.nextInt(by.size())) + text.substring(one.end()))
                .getBytes(StandardCharsets.ISO_8859_1);
    }
}
