package io.takhin.cli.snapshot;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.common.snapshot.SnapshotReader;
import java.io.IOException;

/**
 * {@code snapshot inspect} and {@code snapshot verify}.
 *
 * @param whole whether it is {@code snapshot verify}, which reads the whole file and not only its header
 */
public record SnapshotCheckCommand(boolean whole) implements Command {

    private static final Argument<String> FILE =
            Argument.one("FILE", "the snapshot file, - for standard input", Completes.FILE, Values::text);

    @Override
    public Description description() {
        var builder = whole
                ? Description.of("snapshot verify", "verify every checksum of a snapshot file")
                        .details("Reads the whole file. Exits 12 if a checksum does not match or the file is"
                                + " truncated.")
                        .example("takhin snapshot verify backup.tks", "check a backup")
                : Description.of("snapshot inspect", "list the contents of a snapshot file")
                        .details("Prints the partitions and their offsets from the header of the file, without"
                                + " reading the records.")
                        .example("takhin snapshot inspect backup.tks", "list its partitions");
        return builder.arguments(FILE)
                .exits(ExitCode.NOT_FOUND, ExitCode.BAD_DATA)
                .output(SnapshotFile.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var file = invocation.get(FILE);
        try (var in = SnapshotFile.open(file, invocation.console().in())) {
            var reader = new SnapshotReader(in);
            long bytes = whole ? reader.verify().bytes() : -1;
            invocation.print(
                    whole ? SnapshotFile.VERIFIED : SnapshotFile.VIEW, SnapshotFile.of(file, reader.header(), bytes));
        }
    }
}
