package io.takhin.s3;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import java.net.URI;

/** The service that {@link ObjectStores#open} loads for URLs of buckets. */
public final class S3Buckets implements ObjectStores.Buckets {

    @Override
    public ObjectStore open(URI url) {
        return new S3Store(Bucket.of(url), Limits.DEFAULT);
    }
}
