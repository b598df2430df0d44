package io.takhin.daemon.resilience;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Lets the test processes of a build run only one of the classes with this extension at a time. Each of these keeps two
 * cores busy, and beside another one a restarted node takes minutes to catch up.
 */
final class OneAtATime implements BeforeAllCallback, AfterAllCallback {

    private FileChannel file;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        file = FileChannel.open(Path.of("target", "busy.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        // Closing the file releases the lock.
        var _ = file.lock();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        file.close();
    }
}
