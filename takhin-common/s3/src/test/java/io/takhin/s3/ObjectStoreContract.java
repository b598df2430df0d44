package io.takhin.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What every store does. */
abstract class ObjectStoreContract {

    /** An empty store, the same one in each call during a test. */
    abstract ObjectStore store() throws IOException;

    static void put(ObjectStore store, String key, String content) throws IOException {
        store.put(key, List.of(ByteBuffer.wrap(content.getBytes(StandardCharsets.US_ASCII))));
    }

    static List<String> keys(ObjectStore store, String prefix) throws IOException {
        var keys = new ArrayList<String>();
        store.list(prefix, object -> keys.add(object.key()));
        return keys;
    }

    @Test
    void returnsWhatWasStored() throws IOException {
        // Given
        var content = new byte[3 << 20];
        new Random(7).nextBytes(content);
        var parts = List.of(ByteBuffer.wrap(content, 0, 1000), ByteBuffer.wrap(content, 1000, content.length - 1000));

        // When
        store().put("c/records/a-b_c/0", parts);

        // Then
        assertArrayEquals(content, store().get("c/records/a-b_c/0"));
        assertEquals(1000, parts.getFirst().remaining(), "positions do not change");
    }

    @Test
    void replacesAnObject() throws IOException {
        // Given
        put(store(), "c/nodes/1", "the first one");

        // When
        put(store(), "c/nodes/1", "second");

        // Then
        assertArrayEquals("second".getBytes(StandardCharsets.US_ASCII), store().get("c/nodes/1"));
        var listed = new ArrayList<StoredObject>();
        store().list("", listed::add);
        assertEquals(List.of(new StoredObject("c/nodes/1", 6)), listed);
    }

    @Test
    void saysThatAnObjectIsMissing() throws IOException {
        // Given
        put(store(), "c/nodes/1", "x");

        // When
        // Then
        assertThrows(NoSuchFileException.class, () -> store().get("c/nodes/2"));
        assertThrows(NoSuchFileException.class, () -> store().get("d/nodes/1"));
    }

    @Test
    void listsInTheOrderOfKeys() throws IOException {
        // Given
        for (var key : List.of("b", "a/2", "a/10", "a-b/1", "aa/1", "a/1/x")) {
            put(store(), key, "x");
        }

        // When
        // Then
        assertEquals(List.of("a-b/1", "a/1/x", "a/10", "a/2", "aa/1", "b"), keys(store(), ""));
        assertEquals(List.of("a/1/x", "a/10", "a/2"), keys(store(), "a/"));
        assertEquals(List.of("a/1/x", "a/10"), keys(store(), "a/1"));
        assertEquals(List.of(), keys(store(), "c/"));
    }

    @Test
    void listsDirectories() throws IOException {
        // Given
        for (var key : List.of("b/1", "a/x/1", "a/y/z/1", "a/y/z/2", "a/0")) {
            put(store(), key, "x");
        }

        // When
        // Then
        assertEquals(List.of("a", "b"), store().directories(""));
        assertEquals(List.of("x", "y"), store().directories("a/"));
        assertEquals(List.of(), store().directories("b/"));
        assertEquals(List.of(), store().directories("c/"));
    }

    @Test
    void deletesObjectsAndTheirDirectories() throws IOException {
        // Given
        for (var key : List.of("a/x/1", "a/x/2", "a/y/1", "b/x/1")) {
            put(store(), key, "x");
        }

        // When
        store().delete(List.of("a/x/1", "a/x/2", "a/x/3", "b/x/1", "c/1"));

        // Then
        assertEquals(List.of("a/y/1"), keys(store(), ""));
        assertEquals(List.of("a"), store().directories(""));
        assertEquals(List.of("y"), store().directories("a/"));
    }
}
