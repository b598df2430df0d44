package io.takhin.cli.archive;

import io.takhin.cli.archive.ArchiveCheck.Case;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the archives of {@link ArchiveIT} ten years after their time. */
@Tag("soak")
class ExpiredArchiveIT {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.takhin.cli.archive.ArchiveRun#archives")
    void nodesThatWereOffForTenYearsRenewTheirCertificatesAndKeepUnlimitedRecords(String archive) throws Exception {
        new ArchiveRun(directory)
                .check(
                        archive,
                        Case.EXPIRED,
                        Duration.ofDays(3653),
                        Map.of("TAKHIN_STORAGE_RETENTION_CHECK_INTERVAL", "1s"));
    }
}
