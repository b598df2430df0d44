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
import io.takhin.cli.output.Block.Field;
import io.takhin.cli.output.OutputForm;
import io.takhin.cli.output.View;
import io.takhin.common.admin.schema.SchemaGet;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code schema show}. */
public record SchemaShowCommand(Clients clients) implements Command {

    private static final Argument<Optional<String>> SUBJECT =
            Argument.optional("SUBJECT", "the subject", Completes.SUBJECT, SchemaOptions::subject);
    private static final Argument<Optional<Integer>> VERSION =
            Argument.optional("VERSION", "its version (default: latest)", Completes.NOTHING, SchemaOptions::version);
    private static final Option<Optional<String>> ID =
            Option.value("--id", "ID", "show the schema with this id or GUID instead", Values::text);

    @Override
    public Description description() {
        return Description.of("schema show", "print a schema")
                .details("On a terminal, and with -o wide, its id, versions, level and references come first. In a pipe"
                        + " it prints only the schema. Avro and JSON Schema are indented; -o json has the stored"
                        + " text.")
                .arguments(SUBJECT, VERSION)
                .options(ID)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin schema show orders-value", "the latest version")
                .example("takhin schema show orders-value 2 > order.avsc", "save version 2")
                .example("takhin schema show --id 17", "the schema that a record names")
                .output(SchemaGet.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        if (invocation.get(SUBJECT).isPresent() == invocation.get(ID).isPresent()) {
            throw TakhinException.of(ErrorCode.USAGE, "specify either a subject or --id");
        }
        var form = invocation.globals().output();
        boolean terminal = invocation.console().attached().out();
        var reply = clients.call(
                invocation,
                SchemaMethods.GET,
                new SchemaGet.Request(
                        invocation.get(SUBJECT).orElse(null),
                        invocation.get(VERSION).orElse(SchemaVersion.LATEST),
                        invocation.get(ID).orElse(null),
                        form == OutputForm.TABLE || form == OutputForm.WIDE));
        if (form == OutputForm.TABLE && !terminal) {
            invocation
                    .console()
                    .out()
                    .write((reply.version().schema().stripTrailing() + "\n").getBytes(StandardCharsets.UTF_8));
            invocation.console().out().flush();
        } else {
            invocation.print(
                    View.of(
                            shown -> List.of(shown.version().subject()),
                            (SchemaGet.Reply shown, boolean _) -> layout(shown)),
                    reply);
        }
    }

    private static List<Block> layout(SchemaGet.Reply reply) {
        var version = reply.version();
        var fields = new ArrayList<>(List.of(
                new Field("Subject", version.subject()),
                new Field("Version", version.version() + (version.deleted() ? " (deleted)" : "")),
                new Field("Id", String.valueOf(version.id())),
                new Field("Type", Values.name(version.type())),
                new Field("Compatibility", Values.name(reply.compatibility())),
                new Field(
                        "All versions",
                        reply.versions().stream().map(String::valueOf).collect(Collectors.joining(", ")))));
        version.references()
                .forEach(each ->
                        fields.add(new Field("Reference", each.name() + "=" + each.subject() + "@" + each.version())));
        return Stream.<Block>concat(
                        Stream.of(new Block.Fields(fields)),
                        version.schema().lines().map(line -> new Block.Line(line.replace("\t", "  "))))
                .toList();
    }
}
