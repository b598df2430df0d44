package io.takhin.daemon.kafka.group;

import io.takhin.common.json.RecordJson;
import io.takhin.common.security.Acl;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Remembers who has directed the records of a share group to a dead-letter topic. The node writes dead letters with its
 * own permissions, so a user could otherwise get records that it may not read. The group can subscribe to further
 * topics later, so the check is made for each write.
 *
 * <p>The requester of each of the two configs is stored beside that config, under a name that clients can neither see
 * nor set. No requester is stored for a user who may alter the cluster, because that user can also change the ACLs.
 */
public record DeadLetterRequesters(AccessControl access) {

    static final String TOPIC = "errors.deadletterqueue.topic.name";

    private static final List<String> CONFIGS = List.of(TOPIC, "errors.deadletterqueue.copy.record.enable");
    private static final String PREFIX = ClusterControl.REQUESTER;

    /** The stored form of a caller. */
    public record Requester(String principal, String address, List<String> groups) {}

    /**
     * Returns a client's config change, extended to store or remove the requester of each dead-letter config that it
     * changes.
     */
    ConfigChange recorded(Caller caller, ConfigChange change) {
        var set = new HashMap<>(change.set());
        var remove = new ArrayList<>(change.remove());
        boolean trusted = access.permits(caller, Acl.Operation.ALTER, Acl.ResourceType.CLUSTER, Acl.CLUSTER_NAME);
        var requester = new Requester(
                caller.principal(),
                caller.address().getHostAddress().replaceFirst("%.*", ""),
                caller.groups().stream().sorted().toList());
        for (var name : CONFIGS) {
            if (set.containsKey(name) && !trusted) {
                set.put(PREFIX + name, new String(RecordJson.toBytes(requester), StandardCharsets.UTF_8));
            } else if (set.containsKey(name) || remove.contains(name)) {
                remove.add(PREFIX + name);
            }
        }
        return new ConfigChange(set, remove);
    }

    /** Whether a config name is one under which a requester is stored. */
    static boolean isRequester(String name) {
        return name.startsWith(PREFIX);
    }

    /**
     * Returns the principal of a requester in a share group's stored configs who currently may not read the topic;
     * empty if the topic's records may be copied.
     */
    public Optional<String> unauthorized(Map<String, String> configs, String topic) {
        return CONFIGS.stream()
                .flatMap(name -> Stream.ofNullable(configs.get(PREFIX + name)))
                .map(json -> RecordJson.read(
                        json.getBytes(StandardCharsets.UTF_8), Requester.class, RecordJson.Unknown.IGNORE))
                // The requester may have left its groups at the identity provider since, so check both with and without
                // them: the stored groups can only deny access.
                .flatMap(stored -> Stream.of(Set.copyOf(stored.groups), Set.<String>of())
                        .map(groups ->
                                new Caller(stored.principal, InetAddress.ofLiteral(stored.address), false, groups)))
                .filter(caller -> !access.shows(caller, Acl.Operation.READ, Acl.ResourceType.TOPIC, topic))
                .map(Caller::principal)
                .findFirst();
    }
}
