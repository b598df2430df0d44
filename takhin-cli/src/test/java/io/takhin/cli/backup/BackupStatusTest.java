package io.takhin.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupStatusTest {

    @Test
    void showsTheAgeOfTheNewestStateAndTheNodeThatCannotStoreItsRecords() {
        // Given
        var cli = new CliRun(new FakeCluster());

        // When
        var code = cli.run("backup", "status");

        // Then
        assertEquals(ExitCode.CONDITION_FALSE, code, cli.err());
        assertEquals("""
            Restore point:   2026-01-31T11:59:18Z (42s ago)
            Still to store:  2.9 MiB
            Stored in:       s3://backups/shop
            Encrypted:       with key 0a1b2c3d
            Store checked:   2026-01-31T11:55:00Z
            Rehearsed:       never: run takhin backup verify URL --restore
            Gap:             500 records of logs were deleted between 2026-01-31T10:00:00Z and 2026-01-31T11:00:00Z, and are in no restore point

            NODE       RATE     STORED  PROBLEM
            1     1.4 MiB/s  228.9 MiB
            2     1.4 MiB/s  228.9 MiB  s3://backups/shop: access denied
            """, cli.out());
        assertTrue(cli.err().contains("node 3 is missing: connection refused"), cli.err());
        assertTrue(cli.err().contains("the backup does not work on node 2"), cli.err());
    }

    @ParameterizedTest
    @CsvSource({
        "120000, OK, ''",
        "120001, CONDITION_FALSE, is older than 120s",
        "-1, CONDITION_FALSE, the first copy is not complete"
    })
    void succeedsOnlyWithARestorePointWithinTheMaximumAge(long ageMs, ExitCode expected, String message) {
        // Given
        var cli = new CliRun(FakeCluster.withRestorePointOfAge(ageMs));

        // When
        var code = cli.run("backup", "status", "--max-age", "2m");

        // Then
        assertEquals(expected, code, cli.err());
        assertTrue(cli.err().contains(message), cli.err());
    }

    @Test
    void namesOnlyTheNodesWithAProblemForScripts() {
        // Given
        var cli = new CliRun(new FakeCluster());

        // When
        cli.run("backup", "status", "-o", "name");

        // Then
        assertEquals("2\n", cli.out());
    }
}
