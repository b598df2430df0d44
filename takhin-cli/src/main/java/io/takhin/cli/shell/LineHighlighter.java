package io.takhin.cli.shell;

import io.takhin.cli.complete.Suggestions;
import org.jline.reader.Highlighter;
import org.jline.reader.LineReader;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;

/** Highlights the first invalid word of the line in red while it is typed. */
record LineHighlighter(Suggestions suggestions, boolean colored) implements Highlighter {

    @Override
    public AttributedString highlight(LineReader reader, String buffer) {
        if (!colored || ReplCommands.isReplLine(buffer)) {
            return new AttributedString(buffer);
        }
        int operator = Words.ofCommand(buffer).operator();
        var words = Words.ofCommand(operator < 0 ? buffer : buffer.substring(0, operator));
        boolean typed =
                operator < 0 && !buffer.isEmpty() && !Character.isWhitespace(buffer.charAt(buffer.length() - 1));
        var wrong = suggestions.firstWrong(words.texts(), typed);
        if (wrong.isEmpty()) {
            return new AttributedString(buffer);
        }
        var word = words.words().get(wrong.getAsInt());
        return new AttributedStringBuilder()
                .append(buffer.substring(0, word.start()))
                .styled(
                        AttributedStyle.DEFAULT.foreground(AttributedStyle.RED),
                        buffer.substring(word.start(), word.endExclusive()))
                .append(buffer.substring(word.endExclusive()))
                .toAttributedString();
    }
}
