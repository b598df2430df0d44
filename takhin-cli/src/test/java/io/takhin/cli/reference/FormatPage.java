package io.takhin.cli.reference;

import static io.takhin.cli.reference.Roff.bold;

import java.util.LinkedHashMap;
import java.util.Map;

/** takhin-format(7). */
final class FormatPage {

    /** All fields with their meaning. */
    static final Map<String, String> FIELDS = ordered(
            "%v", "The value.",
            "%k", "The key.",
            "%t", "The topic's name.",
            "%h", "The headers: NAME=VALUE separated by commas, or as specified in braces.",
            "%p", "The partition.",
            "%o", "The offset; produce reads and ignores it.",
            "%d", "The timestamp, in milliseconds since 1970-01-01 UTC.",
            "%V", "The value's length in bytes; -1 if it is null.",
            "%K", "The key's length in bytes; -1 if it is null.",
            "%T", "The length of the topic's name in bytes.",
            "%H", "The number of headers.");

    /** Example formats with their purpose. */
    static final Map<String, String> EXAMPLES = ordered(
            "%v\\n", "One value per line, the default of produce and consume:",
            "%k\\t%v\\n", "Key, tab and value on each line:",
            "%t:%p:%o %v\\n", "The position of each record before its value; only for consume:",
            "%d %k{hex} %v{json}\\n",
                    "The timestamp, the key in hex digits, and the value as a JSON string, which keeps"
                            + " records with line breaks on one line:",
            "%K{big32}%k%V{big32}%v", "Binary: key and value, each after its length in four bytes," + " big-endian:",
            "%v\\t%H%h{ %k=%v}\\n", "The value, the number of headers, and each header after a space:");

    private FormatPage() {}

    static String text() {
        var roff = new Roff("TAKHIN-FORMAT", 7);
        roff.name("takhin-format", "record formats of takhin produce and consume");
        roff.section("SYNOPSIS")
                .line(bold("takhin produce") + " \\fITOPIC\\fR " + bold("-f") + " \\fIFORMAT\\fR")
                .line(".br")
                .line(bold("takhin consume") + " \\fITOPIC\\fR " + bold("-f") + " \\fIFORMAT\\fR");
        roff.section("DESCRIPTION")
                .paragraph("A format describes one record; records follow each other without a"
                        + " separator of their own. Fields start with %; other text is literal. The same language"
                        + " is used for reading and writing, so produce can read what consume writes if"
                        + " every field has an end.")
                .paragraph("Enclose formats in single quotes to protect them from the shell. \"takhin format check"
                        + " FORMAT\" shows whether a format is valid for produce and consume, without a server.")
                .paragraph("The word jsonl instead of a format means one JSON object per record and line, which keeps"
                        + " every record exactly; see JSON LINES.");
        roff.section("FIELDS");
        FIELDS.forEach((field, meaning) -> roff.item(bold(field), meaning));
        roff.item(bold("%%"), "A percent sign.");
        escapes(roff);
        modifiers(roff);
        ends(roff);
        jsonLines(roff);
        roff.section("EXAMPLES");
        EXAMPLES.forEach((format, meaning) -> roff.paragraph(meaning).example("'" + format + "'"));
        roff.section("SEE ALSO")
                .line(bold("takhin-produce") + "(1),\n" + bold("takhin-consume") + "(1),\n"
                        + bold("takhin-format-check") + "(1)");
        return roff.toString();
    }

    private static void escapes(Roff roff) {
        roff.section("ESCAPES")
                .item(bold("\\n") + ", " + bold("\\t") + ", " + bold("\\r"), "A line feed, a tab, a carriage return.")
                .item(bold("\\0"), "A zero byte.")
                .item(bold("\\\\"), "A backslash.")
                .item(bold("\\xNN"), "The byte with these two hex digits.");
    }

    private static void modifiers(Roff roff) {
        roff.section("BRACES")
                .paragraph("Braces after a field select its encoding.")
                .subsection("Bytes: %v, %k, %t")
                .item(bold("{hex}"), "Two hex digits per byte.")
                .item(bold("{base64}"), "Base64 with padding.")
                .item(bold("{json}"), "Written as a JSON string; reads any JSON value, which ends by itself.")
                .paragraph("Without braces bytes are unchanged. Null is written like an empty field; %V, %K"
                        + " and jsonl distinguish them.")
                .subsection("Numbers: %p, %o, %d, %V, %K, %T, %H")
                .item(bold("{ascii}"), "Decimal digits, the default.")
                .item(
                        bold("{hex64}") + ", " + bold("{hex32}") + ", " + bold("{hex16}") + ", " + bold("{hex8}"),
                        "16, 8, 4 or 2 hex digits.")
                .item(
                        bold("{big64}") + ", " + bold("{big32}") + ", " + bold("{big16}") + ", " + bold("{big8}"),
                        "8, 4, 2 or 1 bytes, big-endian.")
                .item(
                        bold("{little64}") + ", " + bold("{little32}") + ", " + bold("{little16}") + ", "
                                + bold("{little8}"),
                        "8, 4, 2 or 1 bytes, little-endian.")
                .paragraph("Numbers of fixed width are signed, because the length of null is -1. A number that does not"
                        + " fit, such as a length of 40000 in {big16}, ends \"takhin consume\" with an error.")
                .subsection("Headers: %h")
                .paragraph("The braces contain a format for each header: %k is its name, %v its value, %K"
                        + " and %V their lengths. For produce, the number of headers (%H) must come first.");
    }

    private static void ends(Roff roff) {
        roff.section("END OF A FIELD")
                .paragraph("For produce, a field ends at the literal text that follows it in the format, or"
                        + " is preceded by its length (%V before %v, %K before %k, %T before %t). A decimal"
                        + " number ends before the first character that is not a digit, and a number of fixed width by"
                        + " itself.")
                .paragraph("If a format ends with literal text such as \\n"
                        + ", no field can contain that text: a malformed line is one malformed record and does"
                        + " not affect the next. \"takhin produce --on-error skip\" skips it.");
    }

    private static void jsonLines(Roff roff) {
        roff.section("JSON LINES")
                .paragraph("\"takhin consume -o jsonl\" writes, and \"takhin produce -f jsonl\" reads, lines such as")
                .example("""
                    {"topic":"orders","partition":0,"offset":17,"timestamp":1769860800000,
                     "key":{"utf8":"k1"},"value":{"b64":"/w=="},
                     "headers":[["h",null]]}\
                    """)
                .paragraph("on one line. Bytes are {\"utf8\":TEXT}, {\"b64\":BASE64} if they are not valid UTF-8, or"
                        + " null. Each header is a list of its name and its value; a name that is not valid UTF-8"
                        + " is {\"b64\":BASE64}. Headers keep their order. \"takhin output-schema consume\" prints the"
                        + " JSON Schema.");
    }

    private static Map<String, String> ordered(String... pairs) {
        var map = new LinkedHashMap<String, String>();
        for (int i = 0; i < pairs.length; i += 2) {
            map.put(pairs[i], pairs[i + 1]);
        }
        return map;
    }
}
