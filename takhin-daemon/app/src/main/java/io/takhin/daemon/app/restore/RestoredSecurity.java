package io.takhin.daemon.app.restore;

import io.takhin.common.admin.security.Quota;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.app.directory.SecurityFiles;
import io.takhin.daemon.core.security.ClientQuota;
import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.core.security.SecurityChange;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.tls.NodeName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Protects a restored cluster like the saved one. The new cluster gets its own certificate authority. */
final class RestoredSecurity {

    /** The node renews its certificate at its first start, for the hosts in its configuration. */
    private static final Duration VALIDITY = Duration.ofDays(90);

    private RestoredSecurity() {}

    /** Writes the node's certificate to its directory; returns the changes for the metadata. */
    static List<SecurityChange> install(Path directory, NodeName node, BackupMetadata saved) throws IOException {
        var changes = new ArrayList<SecurityChange>();
        boolean enforced = saved.authorization() == Authorization.ENFORCE;
        if (saved.nodeTls() || enforced) {
            // A CA is needed even without TLS between nodes: with authorization enforced, the Kafka listener needs a
            // certificate.
            var clock = InstantSource.system();
            var ca = ClusterCa.create(node.clusterId(), clock.instant());
            changes.add(new SecurityChange.InstallCa(ca));
            var certificates = NodeCertificates.open(directory, Set.of(), VALIDITY, clock);
            certificates.renew(ca, node);
            if (saved.nodeTls()) {
                certificates.require();
                changes.add(new SecurityChange.RequireNodeTls());
            }
        }
        changes.add(new SecurityChange.SetAuthorization(saved.authorization()));
        SecurityFiles.rememberEnforced(directory, enforced);
        return changes;
    }

    /** The changes that create the users of a backup. */
    static List<SecurityChange> users(BackupMetadata saved) {
        var keys = new TreeMap<String, Map<String, ScramKeys>>();
        for (var user : saved.users()) {
            keys.computeIfAbsent(user.name(), _ -> new TreeMap<>())
                    .put(
                            user.mechanism(),
                            new ScramKeys(user.salt(), user.storedKey(), user.serverKey(), user.iterations()));
        }
        var changes = new ArrayList<SecurityChange>();
        keys.forEach((name, known) -> changes.add(new SecurityChange.AlterUser(
                name, known, List.of(), saved.superusers().contains(Acl.USER + name))));
        return changes;
    }

    /** The changes that create the ACLs and quotas of a backup. */
    static List<SecurityChange> access(BackupMetadata saved) {
        var changes = new ArrayList<SecurityChange>();
        changes.add(new SecurityChange.AlterAcls(saved.acls(), List.of()));
        for (var quota : saved.quotas()) {
            changes.add(new SecurityChange.AlterQuota(
                    name(quota.user()), name(quota.clientId()), name(quota.address()), quota.limits(), List.of()));
        }
        return changes;
    }

    private static @Nullable String name(@Nullable String saved) {
        return Quota.OTHERS.equals(saved) ? ClientQuota.OTHERS : saved;
    }
}
