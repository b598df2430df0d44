package io.takhin.daemon.admin.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.admin.access.Permits;
import io.takhin.daemon.port.security.AccessRule;
import io.takhin.daemon.port.security.AnonymousClients;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterTlsHandlersTest {

    private static Permits permits(String principal) {
        return new Permits(
                new AccessRule((caller, _) -> caller.principal().equals("User:ops")),
                new AnonymousClients(InstantSource.system()),
                new Caller(principal, InetAddress.getLoopbackAddress(), false));
    }

    @Test
    void showsSuperusersOnlyToThoseWhoMayDescribeTheCluster() {
        // Given
        var status = new SecurityStatus(
                Authorization.ENFORCE, List.of("User:ops"), 2, 3, SecurityStatus.NodeTls.REQUIRED, "ab", "pem", "2027");
        // When
        var ofOperator = ClusterTlsHandlers.visible(permits("User:ops"), status);
        var ofOther = ClusterTlsHandlers.visible(permits("User:alice"), status);
        // Then
        assertEquals(status, ofOperator);
        assertEquals(List.of(), ofOther.superusers());
        assertEquals(0, ofOther.users());
        assertEquals("ab", ofOther.caHash());
    }
}
