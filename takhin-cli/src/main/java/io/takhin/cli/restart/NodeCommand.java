package io.takhin.cli.restart;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A shell command with the placeholders <code>{id}</code> and <code>{host}</code>. */
record NodeCommand(String text) {

    /** After a dollar sign, braces belong to the shell. */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)\\{([A-Za-z]+)}");

    /**
     * Values come from the cluster. They are checked instead of quoted, because a placeholder may be within quotes, and
     * ssh passes it to a second shell. No shell and no parser of options gives these values a meaning.
     */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_:][A-Za-z0-9_:.%-]*");

    /**
     * Parses the value of an option.
     *
     * @throws IllegalArgumentException if it is empty or has an unknown placeholder
     */
    static NodeCommand parse(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the command is empty");
        }
        for (var found : PLACEHOLDER.matcher(text).results().toList()) {
            if (!List.of("id", "host").contains(found.group(1))) {
                throw new IllegalArgumentException("unknown placeholder " + found.group()
                        + ": expected {host} or {id}; if the braces are meant literally, put a space between them");
            }
        }
        return new NodeCommand(text);
    }

    /**
     * The command for one node.
     *
     * @throws TakhinException with REFUSED if a value is not plain text for a shell
     */
    String of(Journal.Node node) {
        return PLACEHOLDER.matcher(text).replaceAll(found -> {
            var value = found.group(1).equals("id") ? node.id() : node.host();
            if (!PLAIN.matcher(value).matches()) {
                throw TakhinException.of(
                                ErrorCode.REFUSED,
                                "the " + found.group(1) + " \"" + value + "\" of node " + node.id()
                                        + " can't be put into a shell command")
                        .withHint("check its address with: takhin node list");
            }
            return Matcher.quoteReplacement(value);
        });
    }

    /**
     * Checks that each node has a command of its own, because a shared one would restart a node that is not due.
     *
     * @throws TakhinException with USAGE if not, or like {@link #of}
     */
    void requireDistinct(String option, List<Journal.Node> nodes) {
        var ids = new HashMap<String, String>();
        for (var node : nodes) {
            var other = ids.put(of(node), node.id());
            if (other != null) {
                throw TakhinException.of(
                                ErrorCode.USAGE,
                                option + " is the same command for node " + other + " and node " + node.id())
                        .withHint(
                                text.contains("{host}")
                                        ? "they share a host, so use {id}"
                                        : "use {host} or {id} in it");
            }
        }
    }
}
