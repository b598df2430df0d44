package io.takhin.daemon.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AclAccessTest {

    private final AclAccess access = new AclAccess(new AuditLog());

    private boolean allows(boolean local) {
        return allows(local, Operation.DESCRIBE);
    }

    private boolean allows(boolean local, Operation operation) {
        var caller = new Caller(Caller.ANONYMOUS, InetAddress.getLoopbackAddress(), local);
        return access.allows(caller, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    }

    @Test
    void allowsNoChangesWhileTheClusterMayEnforcePermissionsByNow() {
        // Given
        access.outdated(true);

        // When
        var refused = assertThrows(TakhinException.class, () -> allows(false, Operation.ALTER));

        // Then
        assertEquals(ErrorCode.NO_LEADER, refused.error().code());
        assertTrue(access.active());
        assertTrue(allows(false));
        assertTrue(allows(true, Operation.ALTER));
        access.outdated(false);
        assertTrue(allows(false, Operation.ALTER));
    }

    @Test
    void knowsWhoWouldBeLockedOutBeforePermissionsAreEnforced() {
        // Given
        var acl = new Acl(
                "User:alice",
                Acl.Permission.ALLOW,
                Operation.ALTER,
                ResourceType.CLUSTER,
                Acl.Pattern.LITERAL,
                Acl.CLUSTER_NAME,
                Acl.ANY);
        access.update(new SecurityState(
                Authorization.OFF,
                "",
                new TreeMap<>(),
                List.of("User:ops"),
                List.of(acl),
                new TreeMap<>(),
                null,
                false,
                new TreeMap<>(),
                List.of()));

        // Then
        assertFalse(access.active());
        assertTrue(wouldKeepAccess("User:ops"));
        assertTrue(wouldKeepAccess("User:alice"));
        assertFalse(wouldKeepAccess("User:bob"));
        assertFalse(wouldKeepAccess(Caller.ANONYMOUS));
    }

    private boolean wouldKeepAccess(String principal) {
        var caller = new Caller(principal, InetAddress.getLoopbackAddress(), false);
        return access.permits(caller, Operation.ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    }

    @Test
    void allowsOnlyLocalUsersUntilTheStateIsLoaded() {
        // Given
        access.awaitState();

        // When
        var refused = assertThrows(TakhinException.class, () -> allows(false));

        // Then
        assertEquals(ErrorCode.NO_LEADER, refused.error().code());
        assertTrue(access.active());
        assertTrue(allows(true));

        // When
        access.update(SecurityState.NONE);

        // Then
        assertFalse(access.active());
        assertTrue(allows(false));
    }
}
