package io.takhin.common.security;

import io.takhin.common.json.Doc;
import io.takhin.common.json.RecordShape;
import java.util.Comparator;

/** An entry of the access control list, in Kafka's model (KIP-11, KIP-290). The names of the constants are Kafka's. */
@Doc("An entry of the access control list.")
public record Acl(
        @Doc("User:NAME, User:* for all users, or Group:NAME for a group of the identity provider.")
        String principal,

        @Doc("Whether it allows or denies; a denial takes precedence.")
        Permission permission,

        @Doc("The operation.") Operation operation,
        @Doc("The kind of resource.") ResourceType resourceType,
        @Doc("How the name is compared.") Pattern pattern,

        @Doc("The resource's name, a prefix of it, or * for all.")
        String name,

        @Doc("The client's IP address, or * for any.") String host)
        implements Comparable<Acl> {

    /** Any user, name or host. */
    public static final String ANY = "*";

    /** The only name of a {@link ResourceType#CLUSTER}. */
    public static final String CLUSTER_NAME = "kafka-cluster";

    /** Prefix of a user's principal. */
    public static final String USER = "User:";

    /** Prefix of the principal of a group of the identity provider. */
    public static final String GROUP = "Group:";

    /** Prefix of the names of the identity provider's users, which keeps them apart from the cluster's own. */
    public static final String PROVIDER_PREFIX = "oidc:";

    private static final Comparator<Acl> ORDER = Comparator.comparing(Acl::principal)
            .thenComparing(Acl::resourceType)
            .thenComparing(Acl::name)
            .thenComparing(Acl::pattern)
            .thenComparing(Acl::permission)
            .thenComparing(Acl::operation)
            .thenComparing(Acl::host);

    @Override
    public int compareTo(Acl other) {
        return ORDER.compare(this, other);
    }

    /** The resources on one line, such as {@code topic orders}. */
    public String resource() {
        return resourceType == ResourceType.CLUSTER
                ? "cluster"
                : RecordShape.enumName(resourceType) + " " + name + (pattern == Pattern.PREFIXED ? "..." : "");
    }

    /** The entry on one line, such as {@code allow User:shop read on topic orders}. */
    public String text() {
        return RecordShape.enumName(permission) + " " + principal + " " + RecordShape.enumName(operation) + " on "
                + resource() + (host.equals(ANY) ? "" : " from " + host);
    }

    /** Effect of an entry. */
    public enum Permission {
        /** Allows the operation. */
        ALLOW,
        /** Denies the operation, even if another entry allows it. */
        DENY
    }

    /** How a resource's name is compared with an entry's. */
    public enum Pattern {
        /** The names are equal, or the entry's name is {@link Acl#ANY}. */
        LITERAL,
        /** The resource's name starts with the entry's name. */
        PREFIXED
    }

    /** Operations. */
    public enum Operation {
        /** All operations. */
        ALL,
        /** Read records; join a consumer group. */
        READ,
        /** Write records; use a transactional id. */
        WRITE,
        /** Create. */
        CREATE,
        /** Delete. */
        DELETE,
        /** Change; for the cluster also users, ACLs and members. */
        ALTER,
        /** See that a resource exists. */
        DESCRIBE,
        /** Requests between nodes. */
        CLUSTER_ACTION,
        /** See configs. */
        DESCRIBE_CONFIGS,
        /** Change configs. */
        ALTER_CONFIGS,
        /** Write idempotently; implied by WRITE on any topic. */
        IDEMPOTENT_WRITE,
        /** Create delegation tokens for a user. */
        CREATE_TOKENS,
        /** See delegation tokens of a user. */
        DESCRIBE_TOKENS,
        /** Take part in a two-phase commit. */
        TWO_PHASE_COMMIT
    }

    /** Kinds of resources. */
    public enum ResourceType {
        /** A topic. */
        TOPIC,
        /** A consumer group. */
        GROUP,
        /** The cluster itself. */
        CLUSTER,
        /** A transactional id. */
        TRANSACTIONAL_ID,
        /** A delegation token. */
        DELEGATION_TOKEN,
        /** A user, for operations on behalf of others. */
        USER,
        /**
         * A subject of the schema registry. Kafka has no such type, so its tools neither show nor change these entries.
         */
        SUBJECT
    }
}
