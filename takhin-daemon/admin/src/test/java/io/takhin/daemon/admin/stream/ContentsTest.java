package io.takhin.daemon.admin.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.record.RecordRead.Content;
import io.takhin.common.admin.record.RecordRead.Form;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ContentsTest {

    private static final byte[] WITH_SCHEMA = {0, 0, 0, 0, 7, 1};

    private final Contents plain = new Contents(Optional.empty());

    private static Contents with(SchemaDecoder decoder) {
        return new Contents(Optional.of(new SchemaTexts(() -> decoder)));
    }

    private static @Nullable Content of(Contents contents, String text) throws InterruptedException {
        return contents.of(StandardCharsets.UTF_8.encode(text));
    }

    @Test
    void showsJsonWithoutWhitespaceAndOtherTextUnchanged() throws InterruptedException {
        assertEquals(
                new Content(Form.JSON, "{\"a b\":[1.10,\"\\\" x\"]}", 28, null, false),
                of(plain, " { \"a b\" : [1.10,\n\t\"\\\" x\"]}\n"));
        assertEquals(new Content(Form.TEXT, "{\"a\": 1} 2", 10, null, false), of(plain, "{\"a\": 1} 2"));
        assertEquals(new Content(Form.TEXT, "{\"a\": ", 6, null, false), of(plain, "{\"a\": "));
        assertEquals(new Content(Form.TEXT, "42", 2, null, false), of(plain, "42"));
        assertEquals(new Content(Form.TEXT, "ä\t😀\n", 8, null, false), of(plain, "ä\t😀\n"));
        assertEquals(new Content(Form.TEXT, "", 0, null, false), of(plain, ""));
    }

    @Test
    void showsOtherBytesInHexadecimal() throws InterruptedException {
        for (var bytes : new String[] {"0000002a", "c3", "61c328", "1b5b33316d"}) {
            assertEquals(
                    new Content(Form.HEX, bytes, bytes.length() / 2, null, false),
                    plain.of(ByteBuffer.wrap(HexFormat.of().parseHex(bytes))));
        }
    }

    @Test
    void cutsLongTextBetweenCharacters() throws InterruptedException {
        // Given
        var json = "[\"" + "😀".repeat(Contents.TEXT_MAX) + "\"]";
        int bytes = 4 * Contents.TEXT_MAX;

        // Then
        assertEquals(
                new Content(Form.TEXT, "x" + "😀".repeat(Contents.TEXT_MAX / 2 - 1), bytes + 1, null, true),
                of(plain, "x" + "😀".repeat(Contents.TEXT_MAX)));
        assertEquals(
                new Content(Form.JSON, json.substring(0, Contents.TEXT_MAX), bytes + 4, null, true), of(plain, json));
        assertEquals(
                new Content(Form.HEX, "00".repeat(Contents.TEXT_MAX / 2), 1 << 20, null, true),
                plain.of(ByteBuffer.allocate(1 << 20)));
    }

    @Test
    void decodesWithASchemaOnlyWhatStartsWithOne() throws InterruptedException {
        // Given
        var contents = with((bytes, _) -> "{\"id\":" + bytes[bytes.length - 1] + "}");

        // Then
        assertEquals(new Content(Form.JSON, "{\"id\":1}", 6, 7, false), contents.of(ByteBuffer.wrap(WITH_SCHEMA)));
        assertEquals(new Content(Form.TEXT, "plain", 5, null, false), of(contents, "plain"));
    }

    @Test
    void showsBytesAsTheyAreWhileTheRegistryIsDown() throws InterruptedException {
        // Given
        var requests = new AtomicInteger();
        var contents = with((bytes, _) -> {
            requests.incrementAndGet();
            throw unreachable(new ConnectException("connection refused"));
        });

        // Then
        var raw = new Content(Form.HEX, "000000000701", 6, null, false);
        assertEquals(raw, contents.of(ByteBuffer.wrap(WITH_SCHEMA)));
        assertEquals(raw, contents.of(ByteBuffer.wrap(WITH_SCHEMA)));
        assertEquals(1, requests.get());
    }

    private static TakhinException unreachable(IOException cause) {
        return new TakhinException(AdminError.of(ErrorCode.UNREACHABLE, "registry: " + cause.getMessage()), cause);
    }

    @Test
    void decodesOtherSchemasAfterTheRegistryFailedToReturnOne() throws InterruptedException {
        // Given
        var requests = new AtomicInteger();
        var contents = with((bytes, _) -> {
            if (bytes[4] == 7) {
                requests.incrementAndGet();
                throw unreachable(new IOException("status 500"));
            }
            return "{}";
        });

        // Then
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    new Content(Form.HEX, "000000000701", 6, null, false), contents.of(ByteBuffer.wrap(WITH_SCHEMA)));
            assertEquals(
                    new Content(Form.JSON, "{}", 6, 8, false),
                    contents.of(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 8, 1})));
        }
        assertEquals(1, requests.get());
    }

    @Test
    void waitsForASlowRegistryOnceForAReply() throws InterruptedException {
        // Given
        var answer = new CountDownLatch(1);
        var contents = with((bytes, _) -> {
            try {
                assertTrue(answer.await(1, TimeUnit.MINUTES));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return "{}";
        });

        // When
        long startNs = System.nanoTime();
        for (int i = 0; i < 100; i++) {
            assertEquals(
                    new Content(Form.HEX, "000000000701", 6, null, false), contents.of(ByteBuffer.wrap(WITH_SCHEMA)));
        }

        // Then
        assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(30));
        answer.countDown();
    }
}
