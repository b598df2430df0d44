package io.takhin.common.admin.debug;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Removes secrets from texts that are sent to others. */
public final class Redaction {

    /** Replacement for a secret. */
    public static final String REDACTED = "(redacted)";

    private static final String WORD = "[\\w.\"-]*(?:password|passwd|passphrase|secret|token|credential|login|jaas"
            + "|private[._-]?key|api[._-]?key)[\\w.\"-]*";

    private static final Pattern SECRET_NAME = Pattern.compile("(?i)" + WORD);

    /** A name that suggests a secret, followed by its value: quoted, or up to the end of the word. */
    private static final Pattern SECRET =
            Pattern.compile("(?i)(" + WORD + "\\s*[:=]\\s*)(\"(?:\\\\.|[^\"\\\\])*\"|'[^']*'|[^\\s,;}\\]]+)");

    /** User information in a URL, up to the last "@": passwords are often not encoded, and may have a slash. */
    private static final Pattern USER_INFO = Pattern.compile("(\\w+://)[^\\s\"]+@");

    /** The query of a URL. It is secret, whatever its names are, except for the {@link #HARMLESS} parameters. */
    private static final Pattern QUERY = Pattern.compile("(\\w+://[^\\s\"?]*\\?)([^\\s\"]*[^\\s\":,;])");

    private static final Pattern HARMLESS = Pattern.compile("region=[\\w-]+|endpoint=https?://[\\w.:-]+/?");

    private Redaction() {}

    /** Returns the value of a variable, all of it replaced if the name suggests a secret: it can contain spaces. */
    public static String ofValue(String name, String value) {
        return SECRET_NAME.matcher(name).matches() ? REDACTED : of(value);
    }

    /** Returns the text with all secrets replaced. */
    public static String of(String text) {
        var named = SECRET.matcher(text).replaceAll("$1" + REDACTED);
        var anonymous = USER_INFO.matcher(named).replaceAll("$1" + REDACTED + "@");
        return QUERY.matcher(anonymous)
                .replaceAll(url -> Matcher.quoteReplacement(url.group(1)
                        + Arrays.stream(url.group(2).split("&", -1))
                                .map(parameter -> HARMLESS.matcher(parameter).matches() ? parameter : REDACTED)
                                .collect(Collectors.joining("&"))));
    }
}
