package io.takhin.daemon.app.certificate;

import io.takhin.common.config.AdminConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.settings.OperatorFile;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The certificate for admin clients, as configured. */
public final class AdminTls {

    private AdminTls() {}

    /**
     * Reads the certificate; empty if none is configured.
     *
     * @throws TakhinException with USAGE if the files are not a certificate and its key
     */
    public static Optional<SSLContext> of(AdminConfig admin) {
        if (admin.tlsCertificateFile().isEmpty() && admin.tlsKeyFile().isEmpty()) {
            return Optional.empty();
        }
        if (admin.tlsCertificateFile().isEmpty() || admin.tlsKeyFile().isEmpty()) {
            throw TakhinException.of(
                    ErrorCode.USAGE, "admin.tlsCertificateFile and admin.tlsKeyFile must be set together");
        }
        try {
            var chain = Pem.certificates(OperatorFile.text(admin.tlsCertificateFile()));
            var key = Pem.key(OperatorFile.secret(admin.tlsKeyFile()));
            return Optional.of(new TlsIdentity(key, chain, List.of()).context());
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(
                    ErrorCode.USAGE, "admin.tlsCertificateFile, admin.tlsKeyFile: " + e.getMessage(), e);
        }
    }
}
