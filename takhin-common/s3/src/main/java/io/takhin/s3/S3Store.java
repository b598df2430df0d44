package io.takhin.s3;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import tools.jackson.databind.util.ByteBufferBackedInputStream;

/** A bucket. Requests are repeated after errors of the server or network, up to {@link Limits#total}. */
final class S3Store implements ObjectStore {

    private final Bucket bucket;
    private final Limits limits;
    private final S3Client client;
    private final Failures failures;

    S3Store(Bucket bucket, Limits limits) {
        this.bucket = bucket;
        this.limits = limits;
        this.client = Clients.create(bucket, limits);
        this.failures = new Failures(bucket);
    }

    @Override
    public void put(String key, List<ByteBuffer> content) throws IOException {
        long bytes = content.stream().mapToLong(ByteBuffer::remaining).sum();
        var body = RequestBody.fromContentProvider(() -> stream(content), bytes, "application/octet-stream");
        failures.check(
                "PutObject",
                key,
                () -> client.putObject(put -> put.bucket(bucket.name()).key(bucket.prefix() + key), body));
    }

    /** Reads buffers one after the other, without changing their positions. */
    private static InputStream stream(List<ByteBuffer> buffers) {
        return new SequenceInputStream(Collections.enumeration(buffers.stream()
                .map(buffer -> new ByteBufferBackedInputStream(buffer.duplicate()))
                .toList()));
    }

    @Override
    public byte[] get(String key) throws IOException {
        return failures.check(
                "GetObject",
                key,
                () -> client.getObject(get -> get.bucket(bucket.name()).key(bucket.prefix() + key), S3Store::content));
    }

    private static byte[] content(GetObjectResponse response, AbortableInputStream in) throws IOException {
        byte[] content;
        try {
            content = in.readNBytes(OBJECT_BYTES_MAX + 1);
        } catch (IOException e) {
            throw RetryableException.create("the connection broke", e);
        }
        if (content.length > OBJECT_BYTES_MAX) {
            in.abort();
            throw new IOException("it is larger than an object can be");
        }
        // If a connection breaks, Java's HTTP client returns what it has.
        var expected = response.contentLength();
        if (expected != null && expected != content.length) {
            throw RetryableException.create("the connection broke");
        }
        return content;
    }

    @Override
    public void list(String prefix, Consumer<StoredObject> each) throws IOException {
        String next = null;
        do {
            var page = page(prefix, null, next);
            for (var object : page.contents()) {
                each.accept(
                        new StoredObject(object.key().substring(bucket.prefix().length()), object.size()));
            }
            next = continuation(page);
        } while (next != null);
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        var names = new ArrayList<String>();
        String next = null;
        do {
            var page = page(prefix, "/", next);
            for (var directory : page.commonPrefixes()) {
                var path = directory.prefix();
                names.add(path.substring(bucket.prefix().length() + prefix.length(), path.length() - 1));
            }
            next = continuation(page);
        } while (next != null);
        return names;
    }

    /** Some servers send an empty element instead of none. */
    private static @Nullable String continuation(ListObjectsV2Response page) {
        var token = page.nextContinuationToken();
        return token == null || token.isEmpty() ? null : token;
    }

    private ListObjectsV2Response page(String prefix, @Nullable String delimiter, @Nullable String next)
            throws IOException {
        var page = failures.check(
                "ListBucket",
                prefix,
                () -> client.listObjectsV2(list -> list.bucket(bucket.name())
                        .prefix(bucket.prefix() + prefix)
                        .delimiter(delimiter)
                        .maxKeys(limits.listed())
                        .continuationToken(next)));
        if (Boolean.TRUE.equals(page.isTruncated())
                && (continuation(page) == null || Objects.equals(continuation(page), next))) {
            throw new IOException("the listing of " + bucket + prefix
                    + " is incomplete and can't be continued: the server must support ListObjectsV2");
        }
        return page;
    }

    /**
     * Deletes the objects one by one: not every server can delete several objects at once, or accepts the checksum that
     * this client sends.
     */
    @Override
    public void delete(List<String> keys) throws IOException {
        for (var key : keys) {
            failures.check(
                    "DeleteObject",
                    key,
                    () -> client.deleteObject(
                            delete -> delete.bucket(bucket.name()).key(bucket.prefix() + key)));
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
