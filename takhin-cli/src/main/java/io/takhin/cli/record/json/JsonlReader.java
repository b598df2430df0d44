package io.takhin.cli.record.json;

import io.takhin.cli.record.data.BadRecordException;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordReader;
import io.takhin.cli.record.data.Slice;
import io.takhin.cli.record.data.Window;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.UnexpectedEndOfInputException;

/**
 * Reads records as {@link JsonlWriter} writes them. Unknown members are refused, so that a misspelt name is noticed;
 * offset and timestamp type are read and ignored.
 */
public final class JsonlReader implements RecordReader {

    private static final byte[] LINE_END = {'\n'};
    private static final int HEADERS_MAX = 100_000;
    private static final String BYTES = "{\"utf8\":...}, {\"b64\":...} or null";

    @Override
    public Optional<byte[]> terminator() {
        return Optional.of(LINE_END);
    }

    @Override
    public boolean read(Window window, MutableRecord record) {
        int start = window.position();
        int end = window.indexOf(LINE_END, start);
        if (end < 0 && !window.ended()) {
            return false;
        }
        int lineEnd = end < 0 ? window.limit() : end;
        JsonText.requireUtf8(window.bytes(), start, lineEnd);
        try (var json = JsonText.parser(window.bytes(), start, lineEnd)) {
            new Line(json, start).read(record);
            for (int at = start + (int) json.currentLocation().getByteOffset(); at < lineEnd; at++) {
                if (" \t\r".indexOf(window.bytes()[at]) < 0) {
                    throw new BadRecordException(at, "expected the end of the line");
                }
            }
        } catch (UnexpectedEndOfInputException e) {
            throw new BadRecordException(lineEnd, "the line ends within the record");
        } catch (JacksonException e) {
            throw JsonText.invalid(e, start);
        }
        window.position(end < 0 ? lineEnd : lineEnd + 1);
        return true;
    }

    /** The parser of a line that starts at an index of the window. */
    private record Line(JsonParser json, int start) {

        void read(MutableRecord record) {
            boolean valued = false;
            expect(JsonToken.START_OBJECT, "'{'");
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                valued |= json.currentName().equals("value");
                readMember(record);
            }
            if (!valued) {
                throw new BadRecordException(start, "a record without \"value\"; write null for none");
            }
        }

        private void readMember(MutableRecord record) {
            int at = position();
            switch (json.currentName()) {
                case "value" -> readBytes(json.nextToken(), record.value());
                case "key" -> readBytes(json.nextToken(), record.key());
                case "headers" -> readHeaders(record);
                case "timestamp" -> record.timestampMs(number());
                case "offset" -> record.offset(number());
                case "partition" -> {
                    long partition = number();
                    if (partition < 0 || partition > Integer.MAX_VALUE) {
                        throw new BadRecordException(at, "invalid partition");
                    }
                    record.partition((int) partition);
                }
                case "topic" -> {
                    expect(JsonToken.VALUE_STRING, "a string");
                    record.topic().set(JsonText.string(json, position()));
                }
                case "timestampType", "schemaVersion" -> {
                    json.nextToken();
                    json.skipChildren();
                }
                default -> throw new BadRecordException(at, "unknown member \"" + json.currentName() + "\"");
            }
        }

        private void readHeaders(MutableRecord record) {
            record.clearHeaders();
            expect(JsonToken.START_ARRAY, "'['");
            while (json.nextToken() != JsonToken.END_ARRAY) {
                if (json.currentToken() != JsonToken.START_ARRAY) {
                    throw expected("[NAME, VALUE]");
                }
                if (record.headerCount() == HEADERS_MAX) {
                    throw new BadRecordException(position(), "more than " + HEADERS_MAX + " headers");
                }
                int header = record.addHeader();
                switch (json.nextToken()) {
                    case VALUE_STRING -> record.headerName(header).set(JsonText.string(json, position()));
                    case START_OBJECT -> readBytes(JsonToken.START_OBJECT, record.headerName(header));
                    default -> throw expected("the name of a header");
                }
                readBytes(json.nextToken(), record.headerValue(header));
                expect(JsonToken.END_ARRAY, "']'");
            }
        }

        private void readBytes(JsonToken first, Slice into) {
            if (first == JsonToken.VALUE_NULL) {
                into.setNull();
                return;
            }
            int at = position();
            var form = first == JsonToken.START_OBJECT ? json.nextName() : null;
            if (!"utf8".equals(form) && !"b64".equals(form)) {
                throw new BadRecordException(at, "expected " + BYTES);
            }
            expect(JsonToken.VALUE_STRING, "a string");
            into.set("utf8".equals(form) ? JsonText.string(json, position()) : decoded());
            expect(JsonToken.END_OBJECT, "'}'");
        }

        private byte[] decoded() {
            try {
                return Base64.getDecoder().decode(json.getString());
            } catch (IllegalArgumentException e) {
                throw new BadRecordException(position(), "invalid base64: " + e.getMessage());
            }
        }

        private long number() {
            expect(JsonToken.VALUE_NUMBER_INT, "a whole number");
            if (json.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
                throw new BadRecordException(position(), "the number is too large");
            }
            return json.getLongValue();
        }

        private void expect(JsonToken token, String what) {
            if (json.nextToken() != token) {
                throw expected(what);
            }
        }

        private BadRecordException expected(String what) {
            return new BadRecordException(position(), "expected " + what);
        }

        /** The index of the current token. */
        private int position() {
            return start + (int) Math.max(0, json.currentTokenLocation().getByteOffset());
        }
    }
}
