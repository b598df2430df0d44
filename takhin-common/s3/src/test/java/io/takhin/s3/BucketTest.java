package io.takhin.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BucketTest {

    @Test
    void parsesUrls() {
        assertEquals(new Bucket("logs", "", null, null), Bucket.of(URI.create("s3://logs")));
        assertEquals(new Bucket("my_logs", "a/b/", null, null), Bucket.of(URI.create("s3://my_logs/a/b/")));
        assertEquals(
                new Bucket("logs", "a/", URI.create("https://minio:9000"), "eu-central-1"),
                Bucket.of(URI.create("s3://logs/a?endpoint=https://minio:9000&region=eu-central-1")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3:logs",
                "s3:///logs",
                "s3://minio:9000/logs",
                "s3://logs/a#b",
                "s3://logs?endpoint=minio:9000",
                "s3://logs?endpoint=",
                "s3://logs?region=",
                "s3://logs?secret=hidden",
                "s3://logs?"
            })
    void refusesInvalidUrls(String url) {
        var failure = assertThrows(TakhinException.class, () -> Bucket.of(URI.create(url)));
        assertEquals(ErrorCode.USAGE, failure.error().code());
        assertFalse(failure.error().message().contains("hidden"));
    }
}
