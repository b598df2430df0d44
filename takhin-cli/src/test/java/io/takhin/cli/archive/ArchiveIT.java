package io.takhin.cli.archive;

import io.takhin.cli.archive.ArchiveCheck.Case;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build opens what each released format has stored. Nodes and clients run with libfaketime at the time of the
 * archive, so the result does not depend on the date. {@link ArchiveCheck} has the assertions.
 */
@Tag("long")
class ArchiveIT {

    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.takhin.cli.archive.ArchiveRun#archives")
    void killedNodesShowEverythingAtTwoStartsAndAcceptWrites(String archive) throws Exception {
        new ArchiveRun(directory).check(archive, Case.DIRECTORIES, SOON, Map.of());
    }

    @ParameterizedTest
    @MethodSource("io.takhin.cli.archive.ArchiveRun#archives")
    void backupsRestoreEverythingAndAcceptWrites(String archive) throws Exception {
        new ArchiveRun(directory).check(archive, Case.BACKUPS, SOON, Map.of());
    }
}
