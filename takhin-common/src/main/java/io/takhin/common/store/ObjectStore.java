package io.takhin.common.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * A bucket or a directory with objects. Keys are ASCII paths separated by {@code /}, without a leading one.
 * Thread-safe. Requests block, are repeated after errors that may pass, and have a deadline.
 *
 * <p>An {@link IOException} means that the outcome is unknown: an object may have been stored or deleted. A denied
 * request is a {@link java.nio.file.AccessDeniedException}. Messages say what an operator can do.
 */
public interface ObjectStore extends AutoCloseable {

    /** Maximum size of an object, in bytes. It exceeds the largest record batch. */
    int OBJECT_BYTES_MAX = 100 << 20;

    /**
     * Stores an object, or replaces it. Other readers see either all of it or nothing; when this returns, it is
     * durable.
     *
     * @param content its parts, at most {@link #OBJECT_BYTES_MAX} bytes in all; their positions do not change. Not read
     *     any more once this returns or throws: the caller reuses them
     */
    void put(String key, List<ByteBuffer> content) throws IOException;

    /**
     * Reads an object.
     *
     * @throws java.nio.file.NoSuchFileException if there is none
     */
    byte[] get(String key) throws IOException;

    /**
     * Passes all objects whose keys start with {@code prefix} to {@code each}, in any order, on the calling thread. An
     * object that is stored or deleted in the meantime may be missing.
     */
    void list(String prefix, Consumer<StoredObject> each) throws IOException;

    /**
     * The names between {@code prefix}, which is empty or ends with a slash, and the next slash, in any order. Their
     * objects may have been deleted.
     */
    List<String> directories(String prefix) throws IOException;

    /** Deletes objects; missing ones are ignored. */
    void delete(List<String> keys) throws IOException;

    @Override
    void close();
}
