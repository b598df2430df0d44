package io.takhin.cli.config;

import io.takhin.common.json.Doc;
import java.util.List;

@Doc("Every effective setting with its origin.")
public record ConfigExplanation(
        @Doc("The options of commands.") List<Value> options,
        @Doc("The keys of the daemon's configuration.") List<Value> keys) {

    @Doc("A value.")
    public record Value(
            @Doc("The option or key.") String name,

            @Doc("Its value, as written on the command line or in the file.")
            String value,

            @Doc("Its origin: a flag, a variable, a context, a file with the line, --dev, default, or cluster for a"
                    + " value that the cluster has stored.")
            String origin) {}
}
