package io.takhin.common.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of a JSON text (RFC 8259), in order. Invalid JSON, duplicate members and nesting deeper than
 * {@value #DEPTH_MAX}, is refused with a {@link JsonFormatException}.
 *
 * <p>Replaces only Jackson's parser, whose base class depends on BigDecimal: initializing that takes 24 ms, a quarter
 * of a client's start. A test compares the results of both.
 */
final class JsonTokens implements JsonScanner.Text {

    static final int DEPTH_MAX = JsonScanner.DEPTH_MAX;

    /** Longer numbers only cost time. */
    private static final int NUMBER_LENGTH_MAX = 1000;

    /** Types of tokens; {@code word} is used in messages. */
    enum Token {
        OBJECT("{"),
        OBJECT_END("}"),
        LIST("["),
        LIST_END("]"),
        NAME("a member's name"),
        TEXT("text"),
        INTEGER("a number"),
        FRACTION("a number"),
        TRUE("true"),
        FALSE("false"),
        NULL("null"),
        END("nothing");

        private final String word;

        Token(String word) {
            this.word = word;
        }

        String word() {
            return word;
        }
    }

    private final byte[] json;
    private final JsonScanner scanner = new JsonScanner();

    /** State of the container around the next token: an object's names so far, null for a list. */
    private final List<@Nullable Set<String>> around = new ArrayList<>();

    private Token current = Token.END;
    private boolean started;
    /** Whether that container already has a member or element. */
    private boolean filled;
    /** Text of the current name, string or number. */
    private String content = "";

    JsonTokens(byte[] json) {
        this.json = json;
        scanner.reset(json, 0, json.length);
    }

    /** The token of the last call of {@link #next}. */
    Token current() {
        return current;
    }

    /** The current name, string or number, unescaped. */
    String content() {
        return content;
    }

    /** Advances to the next token: {@link Token#END} after the single value of the text. */
    Token next() {
        try {
            current = advance();
        } catch (JsonScanner.InvalidException e) {
            throw new JsonFormatException("$", "invalid JSON: " + e.getMessage() + " at byte " + e.position(), e);
        }
        return current;
    }

    @Override
    public void set(byte[] array, int offset, int length) {
        content = new String(array, offset, length, StandardCharsets.UTF_8);
    }

    /** Skips from the start of an object or list to its end; other tokens are not skipped. */
    void skipChildren() {
        if (current == Token.OBJECT || current == Token.LIST) {
            int depth = around.size() - 1;
            do {
                next();
            } while (around.size() > depth);
        }
    }

    private Token advance() {
        if (around.isEmpty()) {
            return outermost();
        }
        if (current == Token.NAME) {
            scanner.expect(':');
            return value();
        }
        var names = around.getLast();
        return names == null ? element() : member(names);
    }

    private Token outermost() {
        scanner.skipBlanks();
        if (scanner.at() < json.length) {
            if (started) {
                throw new JsonFormatException("$", "unexpected text after the value");
            }
            started = true;
            return value();
        }
        return Token.END;
    }

    private Token element() {
        if (scanner.take(']')) {
            return leave(Token.LIST_END);
        }
        separate();
        return value();
    }

    private Token member(Set<String> names) {
        if (scanner.take('}')) {
            return leave(Token.OBJECT_END);
        }
        separate();
        scanner.string(this);
        if (!names.add(content)) {
            throw new JsonScanner.InvalidException(scanner.at(), "member \"" + content + "\" twice");
        }
        return Token.NAME;
    }

    private void separate() {
        if (filled) {
            scanner.expect(',');
        }
        filled = true;
    }

    private Token value() {
        return switch (scanner.peek()) {
            case '"' -> {
                scanner.string(this);
                yield Token.TEXT;
            }
            case '{' -> enter(Token.OBJECT, new HashSet<>());
            case '[' -> enter(Token.LIST, null);
            case 't' -> word(Token.TRUE);
            case 'f' -> word(Token.FALSE);
            case 'n' -> word(Token.NULL);
            default -> number();
        };
    }

    private Token word(Token token) {
        scanner.word(token.word());
        return token;
    }

    private Token number() {
        int start = scanner.at();
        boolean whole = scanner.skipNumber();
        if (scanner.at() - start > NUMBER_LENGTH_MAX) {
            throw new JsonScanner.InvalidException(start, "a number longer than " + NUMBER_LENGTH_MAX + " digits");
        }
        set(json, start, scanner.at() - start);
        return whole ? Token.INTEGER : Token.FRACTION;
    }

    private Token enter(Token token, @Nullable Set<String> names) {
        if (around.size() == DEPTH_MAX) {
            throw new JsonScanner.InvalidException(scanner.at(), "nested deeper than " + DEPTH_MAX);
        }
        scanner.expect(token.word().charAt(0));
        around.add(names);
        filled = false;
        return token;
    }

    private Token leave(Token token) {
        around.removeLast();
        filled = true;
        return token;
    }
}
