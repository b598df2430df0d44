package io.takhin.cli.schema;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.View;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.schema.SchemaRegister;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.schema.Compatibility;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** {@code schema register}. */
public record SchemaRegisterCommand(Clients clients) implements Command {

    private static final Option<Optional<Compatibility>> COMPATIBILITY = Option.value(
                    "--compatibility",
                    "LEVEL",
                    "first set the subject's level: backward, forward or full, each also with -transitive; or none",
                    SchemaOptions::level)
            .completing(new Completes.Words(Values.names(Compatibility.class)));

    private static final View<SchemaRegister.Result> VIEW =
            View.line(SchemaRegister.Result::subject, SchemaRegisterCommand::line);

    @Override
    public Description description() {
        return Description.of("schema register", "add a schema to a subject")
                .details("The schema becomes the subject's next version, unless the subject has it already. It must"
                        + " meet the subject's compatibility level, which by default is backward: consumers with"
                        + " the new schema can read the records of the version before. Otherwise nothing is"
                        + " changed, and the exit code is 4.")
                .arguments(SchemaOptions.SUBJECT, SchemaOptions.FILE)
                .options(SchemaOptions.TYPE, SchemaOptions.REFERENCE, COMPATIBILITY, DryRun.OPTION)
                .exits(ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.BAD_DATA)
                .example("takhin schema register orders-value order.avsc", "for the values of topic orders")
                .example(
                        "takhin schema register orders-value order.proto -r money.proto=money",
                        "a file that imports the schema of subject money")
                .output(SchemaRegister.Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var entry = new SchemaRegister.Entry(
                invocation.get(SchemaOptions.SUBJECT),
                SchemaOptions.schema(invocation, invocation.get(SchemaOptions.FILE)),
                invocation.get(COMPATIBILITY).orElse(null),
                0);
        var result = clients.call(
                        invocation,
                        SchemaMethods.REGISTER,
                        new SchemaRegister.Request(List.of(entry), invocation.get(DryRun.OPTION)))
                .results()
                .getFirst();
        invocation.print(VIEW, result);
        if (!Objects.equals(result.version(), result.latest())) {
            invocation.warn("version " + result.latest() + " remains the latest of subject " + result.subject()
                    + "; to go back, delete the later versions");
        }
    }

    private static String line(SchemaRegister.Result result) {
        var version = "version " + result.version() + " of subject " + result.subject()
                + (result.id() == null ? "" : ", id " + result.id());
        var level = result.compatibility() == null ? null : "the level " + Values.name(result.compatibility());
        if (result.change() == Change.CREATED) {
            return DryRun.verb(result.dryRun(), "registered ", "register ")
                    + version
                    + (level == null ? "" : ", with " + level);
        }
        return (level == null ? "unchanged: " : DryRun.verb(result.dryRun(), "set ", "set ") + level + "; ")
                + "the schema is " + version;
    }
}
