package io.takhin.cli.quota;

import io.takhin.cli.command.DryRun;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.security.QuotaAlter;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.config.DataSize;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Views of quotas. */
public final class QuotaViews {

    private static final Table<Quota> TABLE = new Table<Quota>()
            .left("USER", quota -> text(quota.user()))
            .left("CLIENT", quota -> text(quota.clientId()))
            .left("ADDRESS", quota -> text(quota.address()))
            .left("LIMITS", QuotaViews::limits);

    static final View<QuotaList.Reply> LIST = View.table(QuotaList.Reply::quotas, QuotaViews::clients, TABLE);

    static final View<QuotaAlter.Reply> ALTERED = View.line(reply -> clients(reply.quota()), QuotaViews::line);

    private QuotaViews() {}

    private static String line(QuotaAlter.Reply reply) {
        if (reply.change() == Change.UNCHANGED) {
            return "unchanged: already in the requested state";
        }
        boolean deleted = reply.change() == Change.DELETED;
        return DryRun.done(reply.dryRun(), deleted ? "deleted" : "changed") + ": quota of " + clients(reply.quota())
                + (deleted ? "" : ": " + limits(reply.quota()));
    }

    private static String text(@Nullable String name) {
        return name == null ? "" : name;
    }

    /** Whom a quota is for, such as {@code user shop, client web}. */
    public static String clients(Quota quota) {
        var parts = new ArrayList<String>();
        if (quota.user() != null) {
            parts.add("user " + quota.user());
        }
        if (quota.clientId() != null) {
            parts.add("client " + quota.clientId());
        }
        if (quota.address() != null) {
            parts.add("address " + quota.address());
        }
        return String.join(", ", parts);
    }

    /** The limits of a quota as {@code NAME=VALUE}, separated by spaces. */
    public static String limits(Quota quota) {
        return new TreeMap<>(quota.limits())
                .entrySet().stream()
                        .map(limit -> limit.getKey() + "=" + value(limit.getKey(), limit.getValue()))
                        .collect(Collectors.joining(" "));
    }

    private static String value(String name, double value) {
        if (name.endsWith("_byte_rate")) {
            return new DataSize((long) value).toString();
        }
        return value == Math.rint(value) ? String.valueOf((long) value) : String.valueOf(value);
    }
}
