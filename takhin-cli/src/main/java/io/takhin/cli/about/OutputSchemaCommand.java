package io.takhin.cli.about;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.JsonSchema;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** {@code output-schema}. */
public record OutputSchemaCommand(Function<String, Optional<Description>> descriptions) implements Command {

    private static final Argument<List<String>> WORDS =
            Argument.many("COMMAND", "the command, such as topic list", 1, Completes.COMMAND, Values::text);

    @Override
    public Description description() {
        return Description.of("output-schema", "print the JSON Schema of a command's output")
                .details("The schema describes the document that the command prints with -o json. The output is the"
                        + " same for every value of -o here.")
                .arguments(WORDS)
                .exits(ExitCode.NOT_FOUND)
                .example("takhin output-schema topic describe", "the fields that scripts can use")
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var name = String.join(" ", invocation.get(WORDS));
        var description = descriptions
                .apply(name)
                .orElseThrow(() -> TakhinException.of(ErrorCode.NOT_FOUND, "there is no command \"" + name + "\"")
                        .withHint("see: takhin --help"));
        var out = invocation.console().out();
        if (name.equals("consume")) {
            out.write(recordSchema());
        } else {
            var type = description
                    .output()
                    .orElseThrow(() ->
                            TakhinException.of(ErrorCode.NOT_FOUND, "\"takhin " + name + "\" has no JSON output"));
            out.write(JsonSchema.of("takhin " + name, type));
        }
        out.flush();
    }

    /**
     * Reads the schema of consumed records from a resource. It can't be derived from a Java record like the other
     * schemas, because records are written without an object each.
     */
    private static byte[] recordSchema() throws IOException {
        try (var in = OutputSchemaCommand.class.getResourceAsStream("record-schema.json")) {
            if (in == null) {
                throw new IllegalStateException("record-schema.json is missing from the program");
            }
            return in.readAllBytes();
        }
    }
}
