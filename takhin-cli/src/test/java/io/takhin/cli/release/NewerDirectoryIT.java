package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.app.directory.DirectoryFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class NewerDirectoryIT {

    record LaterIdentity(int later) {}

    @Test
    void serveRefusesTheIdentityOfANewerReleaseAndKeepsIt(@TempDir Path data) throws Exception {
        // Given
        DirectoryFormat.mark(data);
        var identity = data.resolve("node.json");
        new StateFile<>(identity, LaterIdentity.class).write(new LaterIdentity(1));
        var before = Files.readAllBytes(identity);
        var serve = List.of("serve", "--id", "1", "--raft", "127.0.0.1:1", "--data-dir", data.toString());

        // When
        var result = new Tool(ProgramCommand.of(serve).toArray(String[]::new)).run("");

        // Then
        assertEquals(ExitCode.REFUSED.code(), result.code(), result::err);
        assertTrue(result.err().contains("node.json was written by a newer release"), result::err);
        assertArrayEquals(before, Files.readAllBytes(identity));
    }
}
