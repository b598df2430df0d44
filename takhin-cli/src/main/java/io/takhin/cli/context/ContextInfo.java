package io.takhin.cli.context;

import io.takhin.cli.command.Values;
import io.takhin.cli.user.Context;
import io.takhin.cli.user.Contexts;
import io.takhin.common.json.Doc;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A context: a named cluster.")
public record ContextInfo(
        @Doc("Its name.") String name,

        @Doc("The admin addresses of its cluster, each HOST:PORT.")
        List<String> bootstrap,

        @Doc("Whether changes need --confirm-context with its name.")
        boolean isProtected,

        @Doc("Whether it is the current context.") boolean inUse,

        @Doc("The settings of its login, as in the file of contexts; absent without any.") @Nullable
        Map<String, String> login) {

    static ContextInfo of(Context context, Contexts contexts) {
        var login = new LinkedHashMap<String, String>();
        context.login().settings().forEach((key, value) -> login.put(key.inFile(), value));
        return new ContextInfo(
                context.name(),
                Values.endpoints(context.bootstrap()),
                context.isProtected(),
                context.name().equals(contexts.current()),
                login.isEmpty() ? null : login);
    }
}
