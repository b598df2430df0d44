package io.takhin.common.admin.security;

import io.takhin.common.json.Doc;
import io.takhin.common.security.Authorization;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reply of method security.status. */
@Doc("Security settings of the cluster.")
public record SecurityStatus(
        @Doc("off: permissions are not checked; log: requests without permission are logged but allowed; enforce: they"
                + " are refused.")
        Authorization authorization,

        @Doc("The principals with all permissions.") List<String> superusers,

        @Doc("The number of users.") int users,

        @Doc("The number of entries in the access control list.")
        int acls,

        @Doc("TLS between nodes: off, available or required.")
        NodeTls nodeTls,

        @Doc("SHA-256 of the cluster's certificate authority, hexadecimal; absent without one.") @Nullable
        String caHash,

        @Doc("The certificate of the CA, in PEM; absent without one.") @Nullable
        String ca,

        @Doc("Expiry time of the answering node's certificate, ISO 8601; absent without one.") @Nullable
        String certificateExpiresAt) {

    /** TLS between nodes. */
    public enum NodeTls {
        /** There is no certificate authority. */
        OFF,
        /** Nodes have certificates and accept both TLS and plain connections. */
        AVAILABLE,
        /** Nodes accept TLS only. */
        REQUIRED
    }

    @Doc("No parameters.")
    public record Request() {}
}
