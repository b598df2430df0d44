package io.takhin.common.model;

import io.takhin.common.config.Limit;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The rules for topic names, identical to Kafka's. */
public final class TopicNames {

    /** Maximum length in characters, so that the name of the partition's directory is still valid. */
    @Limit(of = "Length of a topic name", value = "refused with INVALID_TOPIC_EXCEPTION")
    public static final int LENGTH_MAX = 249;

    /** The topic of the group coordinator. */
    public static final String CONSUMER_OFFSETS = "__consumer_offsets";

    /** The topic of the transaction coordinator. */
    public static final String TRANSACTION_STATE = "__transaction_state";

    /** The topic of the share coordinator. */
    public static final String SHARE_GROUP_STATE = "__share_group_state";

    /**
     * The topic of a schema registry, whether the built-in one or another. It is not internal, so it can be mirrored.
     */
    public static final String SCHEMAS = "_schemas";

    /** The topics that only Kafka's coordinators write to. */
    private static final Set<String> INTERNAL = Set.of(CONSUMER_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE);

    private TopicNames() {}

    /** Whether a topic contains the state of coordinators, so that clients can't write to it. */
    public static boolean isInternal(String name) {
        return INTERNAL.contains(name);
    }

    /** The number of topics as all commands show it: without the internal ones. */
    public static int count(Stream<String> names) {
        return (int) names.filter(name -> !isInternal(name)).count();
    }

    /** Why a name is invalid, empty if it is valid. */
    public static Optional<String> problem(String name) {
        if (name.isEmpty()) {
            return Optional.of("a topic name must not be empty");
        }
        if (name.equals(".") || name.equals("..")) {
            return Optional.of("a topic name must not be \"" + name + "\"");
        }
        if (name.length() > LENGTH_MAX) {
            return Optional.of(
                    "a topic name can have at most " + LENGTH_MAX + " characters, this one has " + name.length());
        }
        for (int i = 0; i < name.length(); i++) {
            if (!allowed(name.charAt(i))) {
                return Optional.of("topic name \"" + name + "\": only letters, digits, '.', '_' and '-' are allowed");
            }
        }
        return Optional.empty();
    }

    /**
     * The form in which names collide: metrics don't distinguish '.' and '_', so Kafka does not allow both variants.
     */
    public static String collisionKey(String name) {
        return name.replace('.', '_');
    }

    private static boolean allowed(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-';
    }

    /** Whether a topic with this name would keep the topic of a coordinator from being created. */
    public static boolean collidesWithInternal(String name) {
        return !isInternal(name) && isInternal(collisionKey(name));
    }
}
