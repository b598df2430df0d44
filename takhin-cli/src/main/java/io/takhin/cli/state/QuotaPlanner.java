package io.takhin.cli.state;

import io.takhin.cli.quota.QuotaViews;
import io.takhin.cli.restart.Lease;
import io.takhin.cli.state.ApplyResult.Action;
import io.takhin.cli.state.ApplyResult.Change;
import io.takhin.cli.state.ApplyResult.Kind;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.security.QuotaAlter;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Plans the changes of quotas, with one request for each. */
record QuotaPlanner(AdminClient client, Duration timeout, Plan plan) {

    /**
     * Adds to the plan the steps that lead to these quotas.
     *
     * @throws TakhinException with USAGE if two are for the same clients
     */
    void plan(List<Quota> wanted) {
        var surplus = new LinkedHashMap<Quota, Quota>();
        client.call(SecurityMethods.QUOTA_LIST, new QuotaList.Request(), timeout).quotas().stream()
                .filter(quota -> !Lease.is(quota))
                .forEach(quota -> surplus.put(clientsOf(quota), quota));
        var seen = new HashSet<Quota>();
        for (var quota : wanted) {
            if (!seen.add(clientsOf(quota))) {
                throw TakhinException.of(ErrorCode.USAGE, "the file has two quotas for " + QuotaViews.clients(quota));
            }
            var existing = surplus.remove(clientsOf(quota));
            change(quota, existing == null ? Map.of() : existing.limits());
        }
        for (var quota : surplus.values()) {
            if (plan.prune()) {
                change(new Quota(quota.user(), quota.clientId(), quota.address(), Map.of()), quota.limits());
            } else {
                plan.unlisted("quota " + QuotaViews.clients(quota));
            }
        }
    }

    private void change(Quota wanted, Map<String, Double> existing) {
        var name = QuotaViews.clients(wanted);
        var surplus = existing.keySet().stream()
                .filter(limit -> !wanted.limits().containsKey(limit))
                .sorted()
                .toList();
        if (!plan.prune()) {
            surplus.forEach(limit -> plan.unlisted(limit + " of quota " + name));
        }
        var removed = plan.prune() ? surplus : List.<String>of();
        if (removed.isEmpty() && existing.entrySet().containsAll(wanted.limits().entrySet())) {
            return;
        }
        var action = existing.isEmpty() ? Action.CREATE : wanted.limits().isEmpty() ? Action.DELETE : Action.ALTER;
        var detail = QuotaViews.limits(wanted)
                + (action == Action.ALTER && !removed.isEmpty() ? ", without " + String.join(", ", removed) : "");
        plan.add(
                new Change(action, Kind.QUOTA, name, detail),
                dryRun -> client.call(
                        SecurityMethods.QUOTA_ALTER, new QuotaAlter.Request(wanted, removed, dryRun), timeout));
    }

    /** A quota without its limits, equal for all spellings of its address. */
    private static Quota clientsOf(Quota quota) {
        return new Quota(quota.user(), quota.clientId(), canonical(quota.address()), Map.of());
    }

    private static @Nullable String canonical(@Nullable String address) {
        try {
            return address == null ? null : InetAddress.ofLiteral(address).getHostAddress();
        } catch (IllegalArgumentException e) {
            // Either the default, or an invalid address, which the cluster refuses.
            return address;
        }
    }
}
