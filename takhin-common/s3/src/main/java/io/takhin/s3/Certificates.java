package io.takhin.s3;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.TlsTrustManagersProvider;

/** The certificate authorities that servers are checked with. */
final class Certificates {

    private static final String VARIABLE = "AWS_CA_BUNDLE";

    private Certificates() {}

    /**
     * Returns the CAs in the file that AWS_CA_BUNDLE names, as Amazon's other tools do. Empty if the variable is not
     * set, so that Java's default CAs apply.
     *
     * @throws TakhinException with USAGE if the file is unreadable
     */
    static Optional<TlsTrustManagersProvider> ofEnvironment() {
        var file = System.getenv(VARIABLE);
        return file == null || file.isEmpty() ? Optional.empty() : Optional.of(of(Path.of(file)));
    }

    /** Returns the CAs in a PEM file. */
    static TlsTrustManagersProvider of(Path file) {
        try (var in = Files.newInputStream(file)) {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            int count = 0;
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry(String.valueOf(count++), certificate);
            }
            if (count == 0) {
                throw invalid(file, "no certificates", null);
            }
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory::getTrustManagers;
        } catch (IOException e) {
            throw invalid(file, FileErrors.reason(e), e);
        } catch (GeneralSecurityException e) {
            throw invalid(file, "not a PEM file with certificates", e);
        }
    }

    private static TakhinException invalid(Path file, String reason, @Nullable Exception cause) {
        return new TakhinException(AdminError.of(ErrorCode.USAGE, VARIABLE + " " + file + ": " + reason), cause);
    }
}
