package io.takhin.cli.command;

import io.takhin.cli.console.Style;
import io.takhin.cli.output.OutputForm;
import io.takhin.cli.user.Target;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Values of the global options. Precedence: flag, environment, context, default.
 *
 * @param target selects the cluster
 * @param timeout deadline of the command, if set
 * @param quiet whether to omit notes and progress
 * @param verbose whether to print stack traces
 * @param yes whether to confirm every question
 * @param confirmContext the protected context that may be changed
 * @param choices value and origin of each option except those in {@code target}
 */
public record Globals(
        Target target,
        OutputForm output,
        Optional<Duration> timeout,
        Style.When color,
        boolean quiet,
        boolean verbose,
        boolean yes,
        Optional<String> confirmContext,
        List<Choice> choices) {

    /** Default deadline of a command. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(30);

    /**
     * An option's value and origin.
     *
     * @param value value as written on the command line
     * @param origin the flag or variable, or "default"
     */
    public record Choice(String option, String value, String origin) {}

    /** The deadline, or the default. */
    public Duration timeoutOrDefault() {
        return timeout.orElse(TIMEOUT_DEFAULT);
    }

    /** The same options for a single address of the cluster, still protected if the context is. */
    public Globals at(String address) {
        return new Globals(target.at(address), output, timeout, color, quiet, verbose, yes, confirmContext, choices);
    }

    /**
     * The cluster's addresses, HOST:PORT, in the order to try.
     *
     * @throws io.takhin.common.error.TakhinException with USAGE if the selected context does not exist or can't be read
     */
    public List<String> bootstrap() {
        return GlobalOptions.endpoints(target.resolve());
    }
}
