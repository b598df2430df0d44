package io.takhin.daemon.app.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.Marker;
import io.takhin.daemon.app.DaemonStart;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StateFilesTest {

    @TempDir
    private Path data;

    @BeforeEach
    void createNode() throws IOException {
        DirectoryFormat.mark(data);
        NodeIdentity.fresh(3, "c", 1, List.of(), NodeIdentity.Stage.FORMED).write(data);
        HostedDataGroups.in(data, 1).opened(7);
        Marker.at(data.resolve("peers.json")).write(new Marker());
        Files.createDirectories(data.resolve("raft/" + new RaftGroupIds("c", 1).data(7)));
        Files.writeString(Files.createDirectories(data.resolve("logs/id/t-0")).resolve("0.log"), "a record");
    }

    private AdminError refusedStart() {
        var flags = Map.of("--id", "3", "--data-dir", data.toString());
        var configuration = ConfigLoader.load(new ConfigSources(null, false, flags, Map.of()))
                .configuration();
        return assertThrows(TakhinException.class, () -> DaemonStart.attempt(configuration))
                .error();
    }

    @ParameterizedTest
    @CsvSource({
        "node.json,damaged",
        "peers.json,damaged",
        "groups.json,damaged",
        "removed.json,damaged",
        "tls/identity.json,damaged",
        "node.json,missing",
        "groups.json,missing"
    })
    void namesALostFileAndAResetThatKeepsTheRecords(String name, String fault) throws IOException {
        // Given
        var file = data.resolve(name);
        Marker.at(file).delete();
        if (fault.equals("damaged")) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, "{");
        }

        // When
        var error = refusedStart();
        DirectoryReset.reset(data, true, false);

        // Then
        assertTrue(error.message().contains(file + " and its copy are " + fault), error::toString);
        assertTrue(error.toString().contains("takhin node reset --force --data-dir " + data), error::toString);
        assertEquals("a record", Files.readString(data.resolve("before-reset-1/logs/id/t-0/0.log")));
        assertFalse(DirectoryReset.reset(data, true, false).changed());
    }

    @Test
    void doesNotEmptyTheOnlyNode() throws IOException {
        // Given
        Marker.at(data.resolve("peers.json")).delete();
        Marker.at(data.resolve("node.json")).delete();

        // When
        var error = refusedStart();

        // Then
        assertFalse(error.toString().contains("node reset"), error::toString);
        assertThrows(TakhinException.class, () -> DirectoryReset.reset(data, true, false));
    }

    @Test
    void keepsFilesOnTheirVolumes(@TempDir Path volume) throws IOException {
        // Given
        Files.writeString(data.resolve("raft/entries"), "an entry");
        for (var name : List.of("raft", "logs")) {
            Files.createSymbolicLink(data.resolve(name), Files.move(data.resolve(name), volume.resolve(name)));
        }

        // When
        DirectoryReset.reset(data, true, false);

        // Then
        assertEquals("an entry", Files.readString(data.resolve("before-reset-1/raft/entries")));
        assertEquals("a record", Files.readString(data.resolve("before-reset-1/logs/id/t-0/0.log")));
        assertTrue(Files.isSymbolicLink(data.resolve("logs")));
        assertFalse(Files.exists(volume.resolve("logs/id")));
        assertFalse(Files.exists(volume.resolve("raft")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "groups.json",
                "removed.json",
                "logs-volume",
                "access-enforced",
                "oidc-keys.json",
                "tls/identity.json",
                "tls-required"
            })
    void restoresADeletedFile(String name) throws IOException {
        // Given
        Files.createDirectory(data.resolve("tls"));
        Marker.at(data.resolve(name)).write(new Marker());
        Files.delete(data.resolve(name));

        // When
        StateFiles.repair(data);

        // Then
        assertEquals(-1, Files.mismatch(data.resolve(name), data.resolve(name + ".copy")));
    }

    @Test
    void acceptsAVersionThatAnOperatorHasWritten() throws IOException {
        // Given
        Files.delete(data.resolve("format.json.copy"));
        Files.writeString(data.resolve("format.json"), "{\"version\":" + DirectoryFormat.VERSION + "}\n");

        // When
        DataDirectory.take(data).close();

        // Then
        assertTrue(Marker.at(data.resolve("format.json")).readPart().isPresent());
    }
}
