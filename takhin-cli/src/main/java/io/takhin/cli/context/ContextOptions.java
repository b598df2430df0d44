package io.takhin.cli.context;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.user.Context;
import io.takhin.cli.user.ContextFile;
import io.takhin.cli.user.Contexts;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;

/** Arguments and views shared by the context commands. */
final class ContextOptions {

    static final Argument<String> NAME =
            Argument.one("NAME", "the context's name", Completes.CONTEXT, Context::checkedName);

    private ContextOptions() {}

    static ContextFile file(Invocation invocation) {
        return ContextFile.of(invocation.globals().target().directories());
    }

    /** Warns if later commands will not use the context that has just become current. */
    static void warnIfOverridden(Invocation invocation, String current) {
        var settings = invocation.globals().target().settings();
        var bootstrap = settings.bootstrapVariable();
        var context = settings.contextVariable();
        if (bootstrap != null) {
            invocation.warn(overridden(bootstrap, "TAKHIN_BOOTSTRAP", "--bootstrap"));
        } else if (context != null && !context.equals(current)) {
            invocation.warn(overridden(context, "TAKHIN_CONTEXT", "--context"));
        }
    }

    private static String overridden(String value, String variable, String flag) {
        return "commands still use " + value + ", because " + variable + ", or " + flag
                + " of repl or batch, overrides the current context";
    }

    /** Returns the context of this name or fails with NOT_FOUND. */
    static Context find(Contexts contexts, String name) {
        return contexts.find(name)
                .orElseThrow(() -> TakhinException.of(ErrorCode.NOT_FOUND, "there is no context \"" + name + "\"")
                        .withHint("see: takhin context list"));
    }
}
