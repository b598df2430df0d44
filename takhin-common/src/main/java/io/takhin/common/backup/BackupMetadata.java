package io.takhin.common.backup;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.json.Doc;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.common.security.ConfigRequester;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

@Doc("The metadata of a cluster in a backup. It has no private keys, tokens or passwords, but password hashes.")
public record BackupMetadata(
        @Doc("The topics, by name.") List<TopicDefinition> topics,

        @Doc("Configs of nodes and consumer groups that were set at run time, and the topic defaults.")
        List<NodeConfig> configs,

        @Doc("Whether permissions are ignored, logged or enforced.")
        Authorization authorization,

        @Doc("Whether nodes accept only TLS connections from each other.")
        boolean nodeTls,

        @Doc("Users with a password.") List<User> users,
        @Doc("Principals with all permissions.") List<String> superusers,
        @Doc("The access control list.") List<Acl> acls,
        @Doc("Quotas of clients.") List<Quota> quotas,

        @Doc("The topics that a mirror writes, by name; absent if there are none.") @Nullable
        List<String> mirrored,

        @Doc("The topics whose restore from a backup has not finished, by name; absent if there are none.") @Nullable
        List<String> restoring,

        @Doc("The users who have set the dead-letter configs of share groups.")
        List<ConfigRequester> requesters) {

    /** Copies the collections. */
    public BackupMetadata {
        topics = List.copyOf(topics);
        configs = List.copyOf(configs);
        users = List.copyOf(users);
        superusers = List.copyOf(superusers);
        acls = List.copyOf(acls);
        quotas = List.copyOf(quotas);
        mirrored = mirrored == null || mirrored.isEmpty() ? null : List.copyOf(mirrored);
        restoring = restoring == null || restoring.isEmpty() ? null : List.copyOf(restoring);
        requesters = List.copyOf(requesters);
    }

    /** Whether a mirror writes the topic with this name. */
    public boolean isMirrored(String topic) {
        return mirrored != null && mirrored.contains(topic);
    }

    /** Whether the topic with this name is being restored, so that it may have only a part of its records. */
    public boolean isRestoring(String topic) {
        return restoring != null && restoring.contains(topic);
    }

    /** The topic with this name. */
    public Optional<TopicDefinition> topic(String name) {
        return topics.stream().filter(topic -> topic.name().equals(name)).findFirst();
    }

    /** The names of the topics by their ids. */
    public Map<TopicId, String> names() {
        return topics.stream().collect(Collectors.toMap(topic -> TopicId.parse(topic.id()), TopicDefinition::name));
    }

    @Doc("A user's password for one mechanism, hashed (RFC 5802).")
    public record User(
            @Doc("The user's name.") String name,
            @Doc("Kafka's name of the mechanism.") String mechanism,
            @Doc("The salt, base64.") String salt,
            @Doc("StoredKey, base64.") String storedKey,
            @Doc("ServerKey, base64.") String serverKey,
            @Doc("The number of iterations.") int iterations) {

        /** Omits the keys, because values may be logged. */
        @Override
        public String toString() {
            return name + " (" + mechanism + ")";
        }
    }

    /** The number of topics that are not internal. */
    public int topicCount() {
        return TopicNames.count(topics.stream().map(TopicDefinition::name));
    }
}
