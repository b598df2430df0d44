package io.takhin.cli.run;

import io.takhin.cli.command.Catalogue;
import java.util.List;
import java.util.Map;

/**
 * A command line with its words assigned to options and arguments.
 *
 * @param options words of each option by its long name; "true" for a flag
 * @param arguments words of each argument, in the order of the description
 */
record Line(Catalogue.Entry entry, Map<String, List<String>> options, List<List<String>> arguments) {

    /** The words of an option, empty if it was not given. */
    List<String> option(String name) {
        return options.getOrDefault(name, List.of());
    }
}
