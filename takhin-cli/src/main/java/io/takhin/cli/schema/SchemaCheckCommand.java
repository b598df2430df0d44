package io.takhin.cli.schema;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.View;
import io.takhin.common.admin.schema.SchemaCheck;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.Compatibility;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** {@code schema check}. */
public record SchemaCheckCommand(Clients clients) implements Command {

    private static final Option<Boolean> ALLOW_NEW =
            Option.flag("--allow-new", "accept a subject that does not exist yet");

    private static final View<SchemaCheck.Reply> VIEW = View.of(
            reply -> List.of(reply.subject()),
            (reply, _) -> Stream.concat(
                            Stream.of(verdict(reply)), reply.problems().stream().map(problem -> "- " + problem))
                    .<Block>map(Block.Line::new)
                    .toList());

    @Override
    public Description description() {
        return Description.of("schema check", "check whether a subject would accept a schema")
                .details("For CI jobs: it changes nothing, and needs only the permission to read the subject. Exits 0"
                        + " if the schema meets the subject's compatibility level, 10 if it does not, and 12 if it"
                        + " is invalid. A subject that does not exist would accept any schema, so a mistyped name"
                        + " exits 3.")
                .arguments(SchemaOptions.SUBJECT, SchemaOptions.FILE)
                .options(SchemaOptions.TYPE, SchemaOptions.REFERENCE, ALLOW_NEW)
                .exits(
                        ExitCode.NOT_FOUND,
                        ExitCode.REFUSED,
                        ExitCode.NO_LEADER,
                        ExitCode.CONDITION_FALSE,
                        ExitCode.BAD_DATA)
                .example("takhin schema check orders-value order.avsc", "names each field that breaks a rule")
                .output(SchemaCheck.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var subject = invocation.get(SchemaOptions.SUBJECT);
        var reply = clients.call(
                invocation,
                SchemaMethods.CHECK,
                new SchemaCheck.Request(subject, SchemaOptions.schema(invocation, invocation.get(SchemaOptions.FILE))));
        if (reply.latest() == null && !invocation.get(ALLOW_NEW)) {
            throw TakhinException.of(
                            ErrorCode.NOT_FOUND,
                            "the schema is valid, but there is no subject " + subject + " to compare it with")
                    .withHint("see takhin schema list; for the first version of a subject, add --allow-new");
        }
        invocation.print(VIEW, reply);
        if (!reply.compatible()) {
            throw TakhinException.of(ErrorCode.CONDITION_FALSE, "subject " + subject + " would refuse the schema");
        }
    }

    private static String verdict(SchemaCheck.Reply reply) {
        var level = "the level " + Values.name(reply.compatibility()) + " of subject " + reply.subject();
        if (!reply.compatible()) {
            return "incompatible: the schema breaks " + level;
        }
        if (reply.version() != null) {
            return "registered: the schema is version " + reply.version() + " of subject " + reply.subject()
                    + (reply.version().equals(reply.latest())
                            ? ""
                            : ", and was not compared with the latest, " + reply.latest());
        }
        if (reply.latest() == null) {
            return "valid: the schema would be the first version of subject " + reply.subject();
        }
        return reply.compatibility() == Compatibility.NONE
                ? "valid: " + level + " accepts every schema"
                : "compatible: the schema meets " + level;
    }
}
