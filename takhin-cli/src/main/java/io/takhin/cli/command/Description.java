package io.takhin.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Static description of a command: the source of help, man page, completion and schema.
 *
 * @param path its words after {@code takhin}
 * @param summary a phrase in the imperative, without a full stop
 * @param details paragraphs for the help
 * @param arguments positional arguments, in order
 * @param options its own options, in the order of the help
 * @param exits exit codes besides the common ones
 * @param output the printed record; empty if it prints none
 */
public record Description(
        List<String> path,
        String summary,
        List<String> details,
        List<Argument<?>> arguments,
        List<Option<?>> options,
        List<ExitCode> exits,
        List<Example> examples,
        Optional<Class<? extends Record>> output) {

    /** Starts a description. */
    public static Builder of(String path, String summary) {
        return new Builder(List.of(path.split(" ")), summary);
    }

    /**
     * Returns a copy with an additional option that keeps the command running until it is interrupted, and with the
     * exit code for an interrupt.
     */
    public Description withOption(Option<?> option) {
        return new Description(
                path,
                summary,
                details,
                arguments,
                Stream.concat(options.stream(), Stream.of(option)).toList(),
                Stream.concat(exits.stream(), Stream.of(ExitCode.INTERRUPTED)).toList(),
                examples,
                output);
    }

    /** Common and own exit codes, in order. */
    public List<ExitCode> everyExit() {
        return Stream.concat(ExitCode.COMMON.stream(), exits.stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** The words separated by spaces. */
    public String name() {
        return String.join(" ", path);
    }

    /** Builds a description; repeated parts keep their order. */
    public static final class Builder {

        private final List<String> path;
        private final String summary;
        private final List<String> details = new ArrayList<>();
        private final List<Argument<?>> arguments = new ArrayList<>();
        private final List<Option<?>> options = new ArrayList<>();
        private final List<ExitCode> exits = new ArrayList<>();
        private final List<Example> examples = new ArrayList<>();
        private @Nullable Class<? extends Record> output;

        private Builder(List<String> path, String summary) {
            this.path = path;
            this.summary = summary;
        }

        /** Adds a paragraph. */
        public Builder details(String paragraph) {
            details.add(paragraph);
            return this;
        }

        /** Adds arguments. */
        public Builder arguments(Argument<?>... more) {
            arguments.addAll(List.of(more));
            return this;
        }

        /** Adds options. */
        public Builder options(Option<?>... more) {
            options.addAll(List.of(more));
            return this;
        }

        /** Adds exit codes. */
        public Builder exits(ExitCode... more) {
            exits.addAll(List.of(more));
            return this;
        }

        /** Adds an example. */
        public Builder example(String line, String meaning) {
            examples.add(new Example(line, meaning));
            return this;
        }

        /** Sets the printed record. */
        public Builder output(Class<? extends Record> type) {
            output = type;
            return this;
        }

        public Description build() {
            return new Description(
                    path,
                    summary,
                    List.copyOf(details),
                    List.copyOf(arguments),
                    List.copyOf(options),
                    List.copyOf(exits),
                    List.copyOf(examples),
                    Optional.ofNullable(output));
        }
    }
}
