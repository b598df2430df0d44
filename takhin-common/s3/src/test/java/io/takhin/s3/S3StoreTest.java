package io.takhin.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.FileErrors;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import io.takhin.testing.S3Server;
import io.takhin.testing.S3Server.Fault;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class S3StoreTest extends ObjectStoreContract {

    private static final Duration SECONDS = Duration.ofSeconds(30);
    private static final byte[] CONTENT = new byte[1 << 20];

    static {
        new Random(7).nextBytes(CONTENT);
    }

    private S3Server server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        server = S3Server.start();
        store = ObjectStores.open(server.url());
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
    }

    @Override
    ObjectStore store() {
        return store;
    }

    @Test
    void listsMoreThanOnePage() throws IOException {
        // Given
        var keys = List.of("c/1/x", "c/2/x", "c/3/x", "c/4/x", "c/5/x");
        for (var key : keys) {
            put(store, key, "");
        }

        // When
        try (var paged = store(new Limits(SECONDS, SECONDS, SECONDS, 2))) {

            // Then
            assertEquals(keys, keys(paged, "c/"));
            assertEquals(List.of("1", "2", "3", "4", "5"), paged.directories("c/"));
        }
    }

    private ObjectStore store(Limits limits) {
        return new S3Store(Bucket.of(URI.create(server.url())), limits);
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"DOWN", "ERRORS", "CUT_UPLOADS", "CUT_DOWNLOADS", "LOST_ANSWERS"})
    void repeatsFailedRequests(Fault fault) throws IOException {
        // Given
        server.fail(1, fault);

        // When
        store.put("c/1", List.of(ByteBuffer.wrap(CONTENT)));
        server.fail(1, fault);
        var content = store.get("c/1");

        // Then
        assertArrayEquals(CONTENT, content);
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"DOWN", "ERRORS", "CUT_DOWNLOADS", "LOST_ANSWERS"})
    void reportsWhatKeepsFailing(Fault fault) throws IOException {
        // Given
        store.put("c/1", List.of(ByteBuffer.wrap(CONTENT)));
        server.fail(fault);

        // When
        var failure = assertThrows(IOException.class, () -> store.get("c/1"));

        // Then
        assertTrue(failure.getMessage().contains("http://127.0.0.1:"), failure::getMessage);
    }

    @Test
    void canHaveOldLists() throws IOException {
        // Given
        put(store, "c/1", "x");
        server.fail(Fault.OLD_LISTS);

        // When
        put(store, "c/2", "x");

        // Then
        assertEquals(List.of("c/1"), keys(store, "c/"));
        server.heal();
        assertEquals(List.of("c/1", "c/2"), keys(store, "c/"));
    }

    @Test
    void hasDeadlines() {
        // Given
        server.fail(Fault.STALLED);

        // When
        try (var shortTimeout = store(new Limits(SECONDS, SECONDS, Duration.ofMillis(500), 1000))) {
            var failure = assertThrows(IOException.class, () -> put(shortTimeout, "c/1", "x"));

            // Then
            assertTrue(failure.getMessage().endsWith("did not answer in time"), failure::getMessage);
            assertFalse(Thread.interrupted());
        }
    }

    @Test
    void saysThatCredentialsAreWrong() throws IOException {
        // Given
        var secret = System.setProperty("aws.secretAccessKey", "wrong");
        try (var refused = ObjectStores.open(server.url())) {

            // When
            var failure = assertThrows(AccessDeniedException.class, () -> put(refused, "c/1", "x"));

            // Then
            assertTrue(
                    FileErrors.describe(failure).endsWith("wrong or expired credentials (SignatureDoesNotMatch)"),
                    () -> FileErrors.describe(failure));
        } finally {
            System.setProperty("aws.secretAccessKey", secret);
        }
    }

    @Test
    void saysThatTheBucketIsMissing() {
        // Given
        try (var missing = ObjectStores.open(server.url().replace("s3://", "s3://no-"))) {

            // When
            var failure = assertThrows(IOException.class, () -> put(missing, "c/1", "x"));

            // Then
            assertTrue(failure.getMessage().contains("does not exist"), failure::getMessage);
        }
    }
}
