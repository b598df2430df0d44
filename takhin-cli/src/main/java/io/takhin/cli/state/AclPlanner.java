package io.takhin.cli.state;

import io.takhin.cli.state.ApplyResult.Action;
import io.takhin.cli.state.ApplyResult.Change;
import io.takhin.cli.state.ApplyResult.Kind;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.security.Acl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/** Plans the change of the access control list, which takes a single request unless it is very large. */
record AclPlanner(AdminClient client, Duration timeout, Plan plan, Consumer<String> warn) {
    /** The maximum number of ACLs in a request. That many fit within the size limit even with the longest names. */
    private static final int REQUEST_ACLS_MAX = 1000;

    /** Adds to the plan the steps that lead to these ACL entries. */
    void plan(List<ClusterState.AclEntry> entries) {
        var wanted = entries.stream().map(ClusterState.AclEntry::acl).distinct().toList();
        var existing = client.call(SecurityMethods.ACL_LIST, new AclList.Request(), timeout)
                .acls();
        var added = without(wanted, existing);
        var surplus = without(existing, wanted);
        if (!plan.prune()) {
            surplus.forEach(acl -> plan.unlisted("ACL " + acl.text()));
        }
        var removed = plan.prune() ? surplus : List.<Acl>of();
        if (added.isEmpty() && removed.isEmpty()) {
            return;
        }
        if (added.size() + removed.size() <= REQUEST_ACLS_MAX) {
            addStep(added, removed);
            return;
        }
        // Removals come last, because they may revoke the permission for the other steps.
        added.stream().gather(Gatherers.windowFixed(REQUEST_ACLS_MAX)).forEach(some -> addStep(some, List.of()));
        removed.stream().gather(Gatherers.windowFixed(REQUEST_ACLS_MAX)).forEach(some -> addStep(List.of(), some));
    }

    private void addStep(List<Acl> added, List<Acl> removed) {
        var changes = new ArrayList<Change>();
        added.forEach(acl -> changes.add(new Change(Action.CREATE, Kind.ACL, acl.text(), "")));
        removed.forEach(acl -> changes.add(new Change(Action.DELETE, Kind.ACL, acl.text(), "")));
        plan.addAcls(changes, dryRun -> {
            var reply = client.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(added, removed, dryRun), timeout);
            // Every step has a dry run first, so its warnings are printed before any change.
            if (dryRun) {
                reply.warnings().forEach(warn);
            }
        });
    }

    private static List<Acl> without(List<Acl> acls, List<Acl> others) {
        var known = new HashSet<>(others);
        return acls.stream().filter(acl -> !known.contains(acl)).toList();
    }
}
