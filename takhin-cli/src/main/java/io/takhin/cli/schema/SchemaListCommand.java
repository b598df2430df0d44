package io.takhin.cli.schema;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.schema.Compatibility;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** {@code schema list}. */
public record SchemaListCommand(Clients clients) implements Command {

    private static final Option<Boolean> DELETED =
            Option.flag("--deleted", "also list subjects whose versions are all soft-deleted");

    private static final View<SchemaList.Reply> VIEW = new View<>(
            SchemaList.Reply::subjects,
            reply -> reply.subjects().stream().map(SchemaList.Subject::name).toList(),
            (reply, wide) -> List.of(table(reply.compatibility()).grid(reply.subjects(), wide)));

    private static Table<SchemaList.Subject> table(Compatibility global) {
        return new Table<SchemaList.Subject>()
                .left("SUBJECT", SchemaList.Subject::name)
                .left("TYPE", subject -> Values.name(subject.type()))
                .right("LATEST", SchemaList.Subject::version)
                .right("ID", SchemaList.Subject::id)
                .left(
                        "COMPATIBILITY",
                        subject -> subject.deleted()
                                ? "(deleted)"
                                : Values.name(Objects.requireNonNullElse(subject.compatibility(), global)))
                .wideRight("VERSIONS", SchemaList.Subject::versions);
    }

    @Override
    public Description description() {
        return Description.of("schema list", "list the subjects of the schema registry")
                .details("A subject has the versions of one schema. Serializers use TOPIC-value for the values of a"
                        + " topic, and TOPIC-key for its keys.")
                .options(DELETED)
                .exits(ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin schema list", "each subject with its latest version")
                .output(SchemaList.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var reply = clients.call(invocation, SchemaMethods.LIST, new SchemaList.Request(invocation.get(DELETED)));
        if (!reply.enabled()) {
            throw SchemaMethods.off();
        }
        invocation.print(VIEW, reply);
    }
}
