package io.takhin.s3;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Directories behave as buckets do. */
class FileStoreContractTest extends ObjectStoreContract {

    @TempDir
    private Path directory;

    @Override
    ObjectStore store() {
        return ObjectStores.open("file://" + directory);
    }
}
