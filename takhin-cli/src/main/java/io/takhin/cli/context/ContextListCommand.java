package io.takhin.cli.context;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.cli.user.Contexts;
import java.io.IOException;

/** {@code context list}. */
public final class ContextListCommand implements Command {

    private static final Table<ContextInfo> TABLE = new Table<ContextInfo>()
            .left("NAME", ContextInfo::name)
            .left("BOOTSTRAP", context -> String.join(",", context.bootstrap()))
            .left("PROTECTED", context -> context.isProtected() ? "yes" : "no")
            .left("IN USE", context -> context.inUse() ? "yes" : "no")
            .kept();

    private static final View<ContextList> VIEW = View.table(ContextList::contexts, ContextInfo::name, TABLE);

    @Override
    public Description description() {
        return Description.of("context list", "list contexts by name")
                .example("takhin context list", "names and addresses")
                .output(ContextList.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        // Without a home directory there are no contexts.
        var hasHome = invocation.globals().target().directories().config().isPresent();
        var contexts = hasHome ? ContextOptions.file(invocation).read() : Contexts.NONE;
        var infos = contexts.all().stream()
                .map(context -> ContextInfo.of(context, contexts))
                .toList();
        invocation.print(VIEW, new ContextList(infos));
    }
}
