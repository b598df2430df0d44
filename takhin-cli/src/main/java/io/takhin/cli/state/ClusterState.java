package io.takhin.cli.state;

import io.takhin.common.admin.security.Quota;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import io.takhin.common.schema.SchemaReference;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.Pattern;
import io.takhin.common.security.Acl.Permission;
import io.takhin.common.security.Acl.ResourceType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a cluster. The output of {@code topic list}, {@code user list}, {@code acl list} and
 * {@code quota list} with {@code -o yaml} has this form as well. Null members are not changed.
 */
@Doc("The desired state of a cluster.")
public record ClusterState(
        @Doc("The version of this form; can be omitted.") @Nullable
        Integer schemaVersion,

        @Doc("The defaults of topic configs; if omitted, apply does not touch them.") @Nullable
        Map<String, String> defaults,

        @Doc("The topics; if omitted, apply does not touch them.") @Nullable
        List<Topic> topics,

        @Doc("The compatibility level of subjects without one of their own; if omitted, apply does not touch it.")
        @Nullable
        String compatibility,

        @Doc("The subjects of the schema registry; if omitted, apply does not touch them.") @Nullable
        List<Subject> subjects,

        @Doc("The users; if omitted, apply does not touch them.") @Nullable
        List<User> users,

        @Doc("The access control list; if omitted, apply does not touch it.") @Nullable
        List<AclEntry> acls,

        @Doc("The quotas; if omitted, apply does not touch them.") @Nullable
        List<Quota> quotas,

        @Doc("In the output of topic list: whether it lacks topics. If so, apply refuses --prune.") @Nullable
        Boolean incomplete) {

    @Doc("A topic.")
    public record Topic(
            @Doc("Its name.") String name,

            @Doc("The number of partitions; 0 or omitted: the cluster's default for a new topic, any for an old one.")
            int partitions,

            @Doc("The replication factor, with the same meaning of 0.")
            int replicationFactor,

            @Doc("Its configs that differ from the defaults; if omitted, apply does not touch them.") @Nullable
            Map<String, String> configs,

            @Doc("Ignored; in the output of topic list.") @Nullable
            String id,

            @Doc("Ignored; in the output of topic list.") @Nullable
            Long sizeBytes,

            @Doc("Ignored; in the output of topic list.") @Nullable
            Integer underReplicated,

            @Doc("Ignored; in the output of topic list.") @Nullable
            Integer lowestReplicationFactor) {}

    /** A user. The password itself is never part of the state. */
    @Doc("A schema of a subject. A subject is listed again for each further version, the oldest first.")
    public record Subject(
            @Doc("Its name.") String name,

            @Doc("The number by which references in this file name the version, whichever it gets; can be omitted.")
            @Nullable
            Integer version,

            @Doc("Its compatibility level; if omitted, apply does not touch it.") @Nullable
            String compatibility,

            @Doc("The language: avro, protobuf or json; if omitted, it follows from the schema.") @Nullable
            String type,

            @Doc("The schemas that it uses; can be omitted.") @Nullable
            List<SchemaReference> references,

            @Doc("A file with the schema, relative to this file. Never exported.") @Nullable
            String schemaFile,

            @Doc("The text of the schema, without a schemaFile.") @Nullable
            String schema) {}

    @Doc("A user.")
    public record User(
            @Doc("The name.") String name,

            @Doc("Whether the user has all permissions; if omitted: no for a new user and with --prune, else"
                    + " unchanged.")
            @Nullable
            Boolean superuser,

            @Doc("A file with the password in its first line, relative to this file. Never exported.") @Nullable
            String passwordFile,

            @Doc("An environment variable of apply with the password. Never exported.") @Nullable
            String passwordVariable,

            @Doc("Ignored; in the output of user list.") @Nullable
            List<String> mechanisms) {}

    @Doc("An entry of the access control list.")
    public record AclEntry(
            @Doc("The principal: User:NAME, User:* for all, or Group:NAME for a group of the identity provider.")
            String principal,

            @Doc("allow (if omitted) or deny.") @Nullable Permission permission,

            @Doc("The operation.") Operation operation,

            @Doc("The kind of resource; topic if omitted.") @Nullable
            ResourceType resourceType,

            @Doc("literal (if omitted) or prefixed: all names that begin with the name.") @Nullable
            Pattern pattern,

            @Doc("The resource's name, or * for all; can be omitted for the cluster.") @Nullable
            String name,

            @Doc("The client's IP address; any if omitted.") @Nullable
            String host) {

        static AclEntry of(Acl acl) {
            return new AclEntry(
                    acl.principal(),
                    acl.permission(),
                    acl.operation(),
                    acl.resourceType(),
                    acl.pattern(),
                    acl.name(),
                    acl.host());
        }

        /**
         * The entry with the defaults filled in.
         *
         * @throws TakhinException with USAGE if a required name is missing
         */
        Acl acl() {
            var type = resourceType == null ? ResourceType.TOPIC : resourceType;
            if (name == null && type != ResourceType.CLUSTER) {
                throw TakhinException.of(ErrorCode.USAGE, "an ACL of " + principal + " has no name of a resource");
            }
            return new Acl(
                    principal,
                    permission == null ? Permission.ALLOW : permission,
                    operation,
                    type,
                    pattern == null ? Pattern.LITERAL : pattern,
                    name == null ? Acl.CLUSTER_NAME : name,
                    host == null ? Acl.ANY : host);
        }
    }
}
