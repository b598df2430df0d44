package io.takhin.cli.context;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.common.admin.topic.Change;
import java.io.IOException;

/** {@code context use}. */
public final class ContextUseCommand implements Command {

    @Override
    public Description description() {
        return Description.of("context use", "make a context the current one")
                .details("Commands use the current context unless a flag or variable names another cluster.")
                .arguments(ContextOptions.NAME)
                .exits(ExitCode.NOT_FOUND)
                .example("takhin context use prod", "switch all commands to prod")
                .example("takhin topic list --context prod", "use prod for one command")
                .output(ContextChange.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var name = invocation.get(ContextOptions.NAME);
        var update = ContextOptions.file(invocation)
                .update(contexts ->
                        contexts.using(ContextOptions.find(contexts, name).name()));
        var change = update.changes() ? Change.CHANGED : Change.UNCHANGED;
        var info = ContextInfo.of(ContextOptions.find(update.after(), name), update.after());
        invocation.print(ContextChange.VIEW, new ContextChange(change, info));
        ContextOptions.warnIfOverridden(invocation, name);
    }
}
