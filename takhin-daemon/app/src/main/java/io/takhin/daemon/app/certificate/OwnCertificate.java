package io.takhin.daemon.app.certificate;

import io.takhin.common.config.Configuration;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.settings.OperatorFile;
import io.takhin.daemon.tls.NodeName;
import io.takhin.daemon.tls.Pem;
import io.takhin.daemon.tls.TlsIdentity;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the node's certificate from the files that the configuration names, for operators who use their own CA. */
public final class OwnCertificate {

    private OwnCertificate() {}

    /**
     * Reads the files, now and at each call of the result. Empty if the configuration names none.
     *
     * @throws TakhinException with USAGE if a file is missing or not valid, or if the certificate names another node
     */
    public static Optional<Supplier<TlsIdentity>> of(Configuration configuration) {
        var security = configuration.security();
        var files = List.of(security.tlsCertificateFile(), security.tlsKeyFile(), security.tlsCaFile());
        if (files.stream().allMatch(String::isEmpty)) {
            return Optional.empty();
        }
        if (files.stream().anyMatch(String::isEmpty)) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "security.tlsCertificateFile, security.tlsKeyFile and security.tlsCaFile are needed together");
        }
        if (!security.clusterKeyFile().isEmpty() || !security.joinFile().isEmpty()) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "security.tlsCertificateFile can't be combined with security.clusterKeyFile and security.joinFile");
        }
        int id = configuration.node().id();
        Supplier<TlsIdentity> reader = () -> read(files, id);
        var _ = reader.get();
        return Optional.of(reader);
    }

    private static TlsIdentity read(List<String> files, int id) {
        try {
            var chain = Pem.certificates(OperatorFile.text(files.get(0)));
            var key = Pem.key(OperatorFile.secret(files.get(1)));
            var identity = new TlsIdentity(key, chain, Pem.certificates(OperatorFile.text(files.get(2))));
            var name = NodeName.of(chain.getFirst());
            if (name.isEmpty() || name.get().nodeId() != id) {
                throw new IllegalArgumentException(
                        files.get(0) + " does not name this node: it needs the alternative name"
                                + " URI:takhin://NAME/" + id
                                + name.map(found -> ", and has " + found.uri()).orElse(""));
            }
            identity.context();
            return identity;
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(ErrorCode.USAGE, "security.tlsCertificateFile: " + e.getMessage(), e);
        }
    }
}
