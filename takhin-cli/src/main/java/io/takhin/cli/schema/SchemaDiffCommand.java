package io.takhin.cli.schema;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.View;
import io.takhin.common.admin.schema.SchemaDiff;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code schema diff}. */
public record SchemaDiffCommand(Clients clients) implements Command {

    private static final Argument<Optional<Integer>> OLD = Argument.optional(
            "OLD", "the old version (default: the one before the latest)", Completes.NOTHING, SchemaOptions::version);
    private static final Argument<Optional<Integer>> NEW =
            Argument.optional("NEW", "the new version (default: latest)", Completes.NOTHING, SchemaOptions::version);
    private static final Option<Optional<String>> FILE = Option.value(
            "-f, --file",
            "FILE",
            "compare this file, - for standard input, with the latest version or with OLD",
            Values::text);

    private static final View<SchemaDiff.Reply> VIEW = View.of(
            reply -> List.of(reply.subject()),
            (reply, _) -> lines(reply).stream().<Block>map(Block.Line::new).toList());

    @Override
    public Description description() {
        return Description.of("schema diff", "show the difference between two schemas of a subject")
                .details("Prints a unified diff, and whether each schema can read the records of the other. Layout and"
                        + " the comments of Protobuf don't count. Exits 0 whatever the difference is; to fail a"
                        + " job, use takhin schema check.")
                .arguments(SchemaOptions.SUBJECT, OLD, NEW)
                .options(FILE, SchemaOptions.TYPE, SchemaOptions.REFERENCE)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.BAD_DATA)
                .example("takhin schema diff orders-value", "what the latest version has changed")
                .example("takhin schema diff orders-value 1 3", "from version 1 to version 3")
                .example("takhin schema diff orders-value -f order.avsc", "what a file would change")
                .output(SchemaDiff.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var file = invocation.get(FILE);
        if (file.isPresent() && invocation.get(NEW).isPresent()) {
            throw TakhinException.of(ErrorCode.USAGE, "--file is the new schema, so specify at most one version");
        }
        if (file.isEmpty() && invocation.get(OLD).equals(Optional.of(SchemaVersion.LATEST))) {
            throw TakhinException.of(ErrorCode.USAGE, "specify the old version by its number");
        }
        invocation.print(
                VIEW,
                clients.call(
                        invocation,
                        SchemaMethods.DIFF,
                        new SchemaDiff.Request(
                                invocation.get(SchemaOptions.SUBJECT),
                                invocation.get(OLD).orElse(0),
                                invocation.get(NEW).orElse(SchemaVersion.LATEST),
                                file.map(name -> SchemaOptions.schema(invocation, name))
                                        .orElse(null))));
    }

    private static List<String> lines(SchemaDiff.Reply reply) {
        var old = "version " + reply.from();
        var next = reply.to() == null ? "the file" : "version " + reply.to();
        var lines = new ArrayList<String>();
        if (reply.lines().isEmpty()) {
            lines.add(old + " and " + next + " do not differ");
        } else {
            lines.addAll(List.of(
                    "--- " + reply.subject() + " " + old,
                    "+++ " + (reply.to() == null ? next : reply.subject() + " " + next)));
            lines.addAll(reply.lines());
        }
        lines.add("");
        direction(lines, "backward", next, old, reply.backward());
        direction(lines, "forward", old, next, reply.forward());
        return lines;
    }

    private static void direction(
            List<String> lines, String name, String reader, String writer, List<String> problems) {
        lines.add((problems.isEmpty() ? "" : "not ") + name + " compatible: " + reader
                + (problems.isEmpty() ? " reads" : " can't read") + " all records of " + writer);
        problems.forEach(problem -> lines.add("  " + problem));
    }
}
