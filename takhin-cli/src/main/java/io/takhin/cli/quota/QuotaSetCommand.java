package io.takhin.cli.quota;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.security.QuotaAlter;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.config.DataSize;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code quota set}. */
public record QuotaSetCommand(Clients clients) implements Command {

    private static final String NONE = "none";

    /** A limit; a null value removes it. */
    private record Limit(String name, @Nullable Double value) {}

    private static final Argument<List<Limit>> LIMITS = Argument.many(
            "LIMIT=VALUE",
            "producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate or"
                    + " connection_creation_rate; none removes a limit",
            1,
            new Completes.Words(List.of(
                    "producer_byte_rate=",
                    "consumer_byte_rate=",
                    "request_percentage=",
                    "controller_mutation_rate=",
                    "connection_creation_rate=")),
            QuotaSetCommand::limit);
    private static final Option<Optional<String>> USER = Option.value(
                    "--user",
                    "USER",
                    "for this user; * for users without their own quota",
                    word -> entity(Values.user(word)))
            .completing(Completes.USER);
    private static final Option<Optional<String>> CLIENT = Option.value(
            "--client", "ID", "for this client id; * for those without their own quota", QuotaSetCommand::entity);
    private static final Option<Optional<String>> ADDRESS = Option.value(
            "--address",
            "IP",
            "for connections from this IP address; * for those without their own quota",
            QuotaSetCommand::entity);

    @Override
    public Description description() {
        return Description.of("quota set", "limit what clients can use of each node")
                .details("Clients that exceed a limit are throttled, as by Kafka. Byte rates are per second and take a"
                        + " unit, request_percentage is the processing time in percent of a core, and the other"
                        + " rates are partitions and connections per second. Each node enforces the limits on its own.")
                .details("Of the quotas of a client the most specific one applies: that of its user and client id, then"
                        + " of its user, then of its client id.")
                .arguments(LIMITS)
                .options(USER, CLIENT, ADDRESS, DryRun.OPTION)
                .exits(ExitCode.NO_LEADER)
                .example("takhin quota set --user shop producer_byte_rate=10MiB", "10 MiB per second and node")
                .example("takhin quota set --user '*' request_percentage=50", "every user without their own quota")
                .example("takhin quota set --user shop producer_byte_rate=none", "remove the limit")
                .output(QuotaAlter.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var set = new HashMap<String, Double>();
        var remove = new ArrayList<String>();
        for (var limit : invocation.get(LIMITS)) {
            if (limit.value == null) {
                remove.add(limit.name);
            } else {
                set.put(limit.name, limit.value);
            }
        }
        var quota = new Quota(
                invocation.get(USER).orElse(null),
                invocation.get(CLIENT).orElse(null),
                invocation.get(ADDRESS).orElse(null),
                set);
        invocation.print(
                QuotaViews.ALTERED,
                clients.call(
                        invocation,
                        SecurityMethods.QUOTA_ALTER,
                        new QuotaAlter.Request(quota, remove, invocation.get(DryRun.OPTION))));
    }

    private static Limit limit(String word) {
        int equals = word.indexOf('=');
        if (equals < 1) {
            throw new IllegalArgumentException("expected LIMIT=VALUE, e.g. producer_byte_rate=10MiB");
        }
        var name = word.substring(0, equals);
        var value = word.substring(equals + 1);
        return new Limit(name, value.equals(NONE) ? null : value(name, value));
    }

    private static double value(String name, String text) {
        if (name.endsWith("_byte_rate")) {
            try {
                return (double) DataSize.parse(text.matches("[0-9]+") ? text + "B" : text)
                        .bytes();
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "invalid value \"" + text + "\" of " + name + ": expected a size such as 10MiB", e);
            }
        }
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("invalid value \"" + text + "\" of " + name + ": expected a number", e);
        }
    }

    /** Kafka's tools print the default entity as {@code <default>}. */
    private static String entity(String word) {
        return word.equals("<default>") ? "*" : Values.text(word);
    }
}
