package io.takhin.cli.context;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.common.admin.topic.Change;
import java.io.IOException;

/** {@code context remove}. */
public final class ContextRemoveCommand implements Command {

    @Override
    public Description description() {
        return Description.of("context remove", "remove a context")
                .details("The cluster is not changed. Asks for confirmation if the context is current or protected,"
                        + " unless --yes is given.")
                .arguments(ContextOptions.NAME)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED)
                .example("takhin context remove old", "asks only if it is current or protected")
                .output(ContextChange.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var file = ContextOptions.file(invocation);
        var before = file.read();
        var context = ContextOptions.find(before, invocation.get(ContextOptions.NAME));
        boolean inUse = context.name().equals(before.current());
        if (inUse || context.isProtected()) {
            invocation.confirm(
                    "Remove context " + context.name() + ", which is " + (inUse ? "current" : "protected") + "?");
        }
        var after = file.update(contexts -> contexts.without(context.name())).after();
        invocation.print(ContextChange.VIEW, new ContextChange(Change.DELETED, ContextInfo.of(context, after)));
    }
}
