package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.record.RecordRead;
import io.takhin.common.admin.record.RecordRead.Content;
import io.takhin.common.admin.record.RecordRead.Form;
import io.takhin.common.config.Limit;
import io.takhin.common.json.Json;
import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.admin.search.RecordMatcher;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Converts the keys and values of one reply to text. Used by one thread. */
final class Contents {

    @Limit(of = "Characters of a key or value in a reply of record.read", value = "the rest is omitted")
    static final int TEXT_MAX = 16 << 10;

    @Limit(of = "Characters of the headers of a record in a reply of record.read", value = "further ones are omitted")
    private static final int HEADERS_TEXT_MAX = 32 << 10;

    /**
     * The overhead that is counted for a record, a header or an unreadable batch in addition to its texts, in
     * characters.
     */
    static final int ITEM_TEXT = 200;

    /** Larger keys and values are not parsed: only their start is shown. */
    private static final int PARSED_BYTES_MAX = 256 << 10;

    /** The part of the time for a key or value that does not count as waiting. */
    private static final long DECODING_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Optional<SchemaTexts> schemas;

    /** The remaining time that this reply may wait for the schema registry. */
    private long waitNs = TimeUnit.SECONDS.toNanos(2);

    Contents(Optional<SchemaTexts> schemas) {
        this.schemas = schemas;
    }

    /** A record as text. */
    RecordRead.Item item(int partition, Record record) throws InterruptedException {
        var key = of(record.key(), RecordMatcher.header(record, SchemaId.KEY_HEADER));
        var value = of(record.value(), RecordMatcher.header(record, SchemaId.VALUE_HEADER));
        var headers = new ArrayList<RecordRead.Header>();
        int headersText = 0;
        for (var header : record.headers()) {
            var bytes = header.value();
            var shown = new RecordRead.Header(header.key(), of(bytes == null ? null : ByteBuffer.wrap(bytes)));
            headersText += length(shown);
            if (headersText > HEADERS_TEXT_MAX) {
                break;
            }
            headers.add(shown);
        }
        int omitted = record.headers().length - headers.size();
        return new RecordRead.Item(
                partition, record.offset(), record.timestamp(), key, value, List.copyOf(headers), omitted);
    }

    /** About how many characters a record takes in a reply. */
    static int length(RecordRead.Item item) {
        return ITEM_TEXT
                + length(item.key())
                + length(item.value())
                + item.headers().stream().mapToInt(Contents::length).sum();
    }

    private static int length(RecordRead.Header header) {
        return ITEM_TEXT + header.name().length() + length(header.value());
    }

    private static int length(@Nullable Content content) {
        return content == null ? 0 : content.text().length();
    }

    /** The text of a key or value; null for null. */
    @Nullable
    Content of(@Nullable ByteBuffer bytes) throws InterruptedException {
        return of(bytes, null);
    }

    private @Nullable Content of(@Nullable ByteBuffer bytes, @Nullable ByteBuffer schemaHeader)
            throws InterruptedException {
        if (bytes == null) {
            return null;
        }
        int size = bytes.remaining();
        if (size <= PARSED_BYTES_MAX) {
            var decoded = decoded(bytes, schemaHeader);
            if (decoded != null) {
                return decoded;
            }
            var json = utf8(bytes.duplicate(), size);
            if (json != null && json.matches("(?s)\\s*[{\\[].*") && isJson(json)) {
                return content(Form.JSON, compact(json), size, null);
            }
        }
        var rest = bytes.duplicate();
        var text = utf8(rest, TEXT_MAX);
        if (text != null && text.codePoints().allMatch(Contents::isPrintable)) {
            return new Content(Form.TEXT, text, size, null, rest.hasRemaining());
        }
        var start = new byte[Math.min(size, TEXT_MAX / 2)];
        bytes.get(bytes.position(), start);
        return new Content(Form.HEX, HexFormat.of().formatHex(start), size, null, start.length < size);
    }

    private @Nullable Content decoded(ByteBuffer bytes, @Nullable ByteBuffer schemaHeader) throws InterruptedException {
        var frame = schemas.isEmpty() ? null : SchemaId.frame(bytes, schemaHeader);
        if (frame == null) {
            return null;
        }
        long startNs = System.nanoTime();
        var json = schemas.get().json(frame, waitNs);
        // A stream that follows a topic decodes without end.
        waitNs -= Math.max(0, System.nanoTime() - startNs - DECODING_NS);
        int id =
                Objects.requireNonNull(SchemaId.ofFrame(ByteBuffer.wrap(frame))).number();
        return json.map(text -> content(Form.JSON, text, bytes.remaining(), id == 0 ? null : id))
                .orElse(null);
    }

    private static Content content(Form form, String text, int bytes, @Nullable Integer schema) {
        boolean cut = text.length() > TEXT_MAX;
        int end = cut && Character.isHighSurrogate(text.charAt(TEXT_MAX - 1)) ? TEXT_MAX - 1 : TEXT_MAX;
        return new Content(form, cut ? text.substring(0, end) : text, bytes, schema, cut);
    }

    /** Decodes up to {@code charsMax} characters, and moves the position after them; null if they are not UTF-8. */
    private static @Nullable String utf8(ByteBuffer bytes, int charsMax) {
        var text = CharBuffer.allocate(Math.min(bytes.remaining(), charsMax));
        var result = StandardCharsets.UTF_8.newDecoder().decode(bytes, text, true);
        return result.isError() ? null : text.flip().toString();
    }

    private static boolean isPrintable(int character) {
        return "\t\n\r".indexOf(character) >= 0
                || (Character.isDefined(character) && !Character.isISOControl(character));
    }

    private static boolean isJson(String text) {
        try (var parser = Json.parser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (JacksonException e) {
            return false;
        }
    }

    /** Removes the whitespace between the tokens of valid JSON, up to what is shown. */
    private static String compact(String json) {
        var text = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < json.length() && text.length() <= TEXT_MAX; i++) {
            char next = json.charAt(i);
            if (quoted && next == '\\') {
                text.append(next).append(json.charAt(++i));
                continue;
            }
            quoted ^= next == '"';
            if (quoted || next > ' ') {
                text.append(next);
            }
        }
        return text.toString();
    }
}
