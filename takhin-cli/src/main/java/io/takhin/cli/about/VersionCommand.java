package io.takhin.cli.about;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.View;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** {@code version}. */
public record VersionCommand(VersionInfo info) implements Command {

    private static final View<VersionInfo> VIEW = View.of(
            info -> List.of(info.version()),
            (info, wide) ->
                    List.of(new Block.Line("takhin " + info.version() + (wide ? " (Java " + info.java() + ")" : ""))));

    /** Describes this process. */
    public static VersionCommand ofThisProgram() {
        return new VersionCommand(new VersionInfo(version(), System.getProperty("java.runtime.version")));
    }

    /** The version of this program. */
    public static String version() {
        var declared = VersionCommand.class.getPackage().getImplementationVersion();
        if (declared != null) {
            return declared; // from the manifest that a class cache keeps, without opening a jar
        }
        try (var in = Objects.requireNonNull(VersionCommand.class.getResourceAsStream("version.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Description description() {
        return Description.of("version", "print the version of this program")
                .details("\"takhin cluster info\" shows the version of a running daemon.")
                .output(VersionInfo.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(VIEW, info);
    }
}
