package io.takhin.cli.shell;

import io.takhin.cli.command.Globals;
import io.takhin.cli.console.Style;
import io.takhin.cli.output.Text;
import io.takhin.common.error.TakhinException;
import java.util.function.Supplier;

/** The prompt of the REPL: the cluster's name in the colour of its health. It takes at most a third of the line. */
record PromptText(Supplier<Globals> globals, Style style) {

    private static final String END = "> ";
    private static final int SHARE = 3;
    private static final int NAME_MIN = 6;

    /**
     * Formats the prompt.
     *
     * @param columns width of the terminal, 0 if unknown
     */
    String of(ClusterStatus.Seen status, int columns) {
        int room = Math.max(NAME_MIN, (columns <= 0 ? 80 : columns) / SHARE - END.length());
        var name = Text.shortened(name(), room);
        var state = status.state() == ClusterStatus.State.UNHEALTHY ? " (" + status.text() + ")" : "";
        if (name.length() + state.length() > room) {
            state = status.state() == ClusterStatus.State.UNHEALTHY && name.length() < room ? "!" : "";
        }
        var text = name + state;
        return switch (status.state()) {
                    case UNKNOWN -> text;
                    case HEALTHY -> style.green(text);
                    case UNHEALTHY -> style.red(text);
                }
                + END;
    }

    /** The context, or the first address without one. */
    private String name() {
        try {
            var target = globals.get().target().resolve();
            var context = target.context();
            return target.ofContext() && context != null
                    ? context.name()
                    : target.bootstrap().split(",", 2)[0];
        } catch (TakhinException e) {
            return "takhin"; // the next command reports the problem
        }
    }
}
