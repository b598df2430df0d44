package io.takhin.cli.serve;

import io.takhin.cli.command.Invocation;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.record.BatchFormat;
import java.util.HashMap;
import java.util.Map;

/**
 * The topic into which records are restored with new offsets, as by a producer.
 *
 * @param configs the configs that the topic has after the restore
 */
record NewOffsetsRestore(
        Invocation invocation, AdminClient client, String name, int partitions, Map<String, String> configs) {

    private static final String UNLIMITED = String.valueOf(Long.MAX_VALUE);

    /**
     * Temporary configs that keep the cluster from refusing records or changing their timestamps during the restore,
     * even if the topic's configs or the cluster's defaults have changed since the records were first accepted.
     * Together, these values also mark a topic as unfinished.
     */
    private static final Map<String, String> WHILE_FILLED = Map.of(
            "message.timestamp.type",
            "CreateTime",
            "message.timestamp.before.max.ms",
            UNLIMITED,
            "message.timestamp.after.max.ms",
            UNLIMITED,
            "cleanup.policy",
            "delete",
            "max.message.bytes",
            String.valueOf(BatchFormat.BYTES_MAX),
            "segment.bytes",
            String.valueOf(Integer.MAX_VALUE));

    private static final String PROTECTION = "deletion.protection";

    /** Whether a topic still has the temporary configs that {@link #create} sets and {@link #finish} replaces. */
    static boolean isUnfinished(TopicDefinition topic) {
        return topic.configs().entrySet().containsAll(WHILE_FILLED.entrySet());
    }

    /** Checks that the topic can be created, without changing anything. */
    void check() {
        create(configs, true);
    }

    /** Creates the topic with configs that accept every record. */
    void create() {
        var initial = new HashMap<>(configs);
        initial.putAll(temporary());
        create(initial, false);
    }

    /** Replaces the temporary configs with the topic's final values. */
    void finish() {
        var own = new HashMap<>(configs);
        own.keySet().retainAll(temporary().keySet());
        var defaults = temporary().keySet().stream()
                .filter(config -> !own.containsKey(config))
                .toList();
        client.call(
                AdminMethods.TOPIC_ALTER,
                new TopicAlter.Request(name, own, defaults, false),
                invocation.globals().timeoutOrDefault());
    }

    private Map<String, String> temporary() {
        var temporary = new HashMap<>(WHILE_FILLED);
        if (configs.containsKey(PROTECTION)) {
            // After an error, the topic has to be deleted, so it must not be protected yet.
            temporary.put(PROTECTION, "false");
        }
        // Records may be older than the validation, and their schemas may have been deleted since.
        configs.keySet().stream()
                .filter(config -> config.matches("schema\\.validation\\.(key|value)"))
                .forEach(config -> temporary.put(config, "none"));
        return temporary;
    }

    private void create(Map<String, String> initial, boolean dryRun) {
        client.call(
                AdminMethods.TOPIC_CREATE,
                new TopicCreate.Request(name, partitions, 0, initial, false, dryRun),
                invocation.globals().timeoutOrDefault());
    }
}
