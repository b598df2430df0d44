package io.takhin.daemon.app.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.CapturedLog;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateRenewalTest {

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());

    @TempDir
    private Path data;

    @RegisterExtension
    private final CapturedLog log = new CapturedLog(CertificateRenewal.class.getName());

    @Test
    @Timeout(60)
    void renewsWithTheKeyOfANewClusterWhileOtherVotersAreMissing() throws IOException {
        // Given
        var key = ClusterKey.create();
        var certificates = NodeCertificates.open(data, Set.of(), Duration.ofDays(1), now::get);
        certificates.renew(key.ca(), ClusterCa.nameOf(key.ca(), 1));
        try (var renewal = new CertificateRenewal(certificates, 1, key)) {
            renewal.start();

            // When
            now.updateAndGet(time -> time.plus(Duration.ofDays(2)));
            renewal.wakeUp();

            // Then
            while (certificates.expiresAt().orElseThrow().isBefore(now.get())) {
                LockSupport.parkNanos(10_000_000);
            }
            assertTrue(certificates.expiresAt().orElseThrow().isAfter(now.get()));
        }
    }

    @ParameterizedTest
    @CsvSource({"-3, 1", "0, 0", "3, 1"})
    void warnsOnceOfACertificateThatIsNotValid(int issuedInDays, int warnings) throws IOException {
        // Given
        var key = ClusterKey.create();
        now.updateAndGet(time -> time.plus(Duration.ofDays(issuedInDays)));
        var certificates = NodeCertificates.open(data, Set.of(), Duration.ofDays(1), now::get);
        certificates.renew(key.ca(), ClusterCa.nameOf(key.ca(), 1));

        // When
        try (var renewal = new CertificateRenewal(certificates, 1, null)) {
            renewal.run();
            renewal.run();
        }

        // Then
        assertEquals(warnings, log.events().size());
    }
}
