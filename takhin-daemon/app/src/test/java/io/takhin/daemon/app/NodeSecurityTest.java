package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.security.Caller;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Permissions while a node starts, whose metadata is older than the cluster's at first. */
class NodeSecurityTest {

    private static final MetadataImage OPEN =
            MetadataImage.EMPTY.with(List.of(new MetadataEvent.ClusterFormatted("c", 1)));

    private static final MetadataImage ENFORCING =
            OPEN.with(List.of(new MetadataEvent.SecurityReplaced(SecurityState.NONE.with(Authorization.ENFORCE))));

    @TempDir
    Path directory;

    private NodeSecurity start() throws IOException {
        return start(Map.of());
    }

    private NodeSecurity start(Map<String, String> environment) throws IOException {
        var configuration = ConfigLoader.load(new ConfigSources(null, false, Map.of(), environment))
                .configuration();
        return NodeSecurity.open(configuration, directory);
    }

    private static boolean allows(NodeSecurity security, Operation operation) {
        var caller = new Caller(Caller.ANONYMOUS, InetAddress.getLoopbackAddress(), false);
        return security.access().allows(caller, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    }

    private static void assertStarting(NodeSecurity security, Operation operation) {
        var refused = assertThrows(TakhinException.class, () -> allows(security, operation));
        assertEquals(ErrorCode.NO_LEADER, refused.error().code());
    }

    @Test
    void aNewMemberPermitsNoChangesBeforeItKnowsTheClustersPermissions() throws IOException {
        // Given
        try (var security = start()) {
            assertStarting(security, Operation.ALTER);

            // When
            security.apply(OPEN, () -> {});

            // Then
            assertTrue(allows(security, Operation.DESCRIBE));
            assertStarting(security, Operation.ALTER);

            // When
            security.current(ENFORCING, () -> {});

            // Then
            assertFalse(allows(security, Operation.ALTER));
            assertFalse(allows(security, Operation.DESCRIBE));
        }
    }

    @Test
    void aNodeThatJoinsASecuredClusterPermitsNothingBeforeItKnowsTheClustersPermissions() throws IOException {
        // Given
        try (var security = start(Map.of("TAKHIN_SECURITY_JOIN_FILE", "join"))) {
            assertStarting(security, Operation.DESCRIBE);

            // When: an early entry of the metadata
            security.apply(OPEN, () -> {});
            // Then
            assertStarting(security, Operation.DESCRIBE);

            // When
            security.current(OPEN, () -> {});
            // Then
            assertTrue(allows(security, Operation.ALTER));
        }
    }

    @Test
    void anOlderSnapshotDoesNotEndTheEnforcementOfPermissions() throws IOException {
        // Given
        try (var security = start()) {
            security.current(ENFORCING, () -> {});
        }
        try (var restarted = start()) {

            // When
            restarted.apply(OPEN, () -> {});

            // Then
            assertStarting(restarted, Operation.DESCRIBE);
            assertTrue(Files.exists(directory.resolve("access-enforced")));

            // When
            restarted.current(OPEN, () -> {});

            // Then
            assertTrue(allows(restarted, Operation.ALTER));
            assertFalse(Files.exists(directory.resolve("access-enforced")));
        }
    }
}
