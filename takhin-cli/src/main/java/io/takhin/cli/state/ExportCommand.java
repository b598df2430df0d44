package io.takhin.cli.state;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Documents;
import io.takhin.cli.output.OutputForm;
import io.takhin.cli.output.View;
import io.takhin.cli.restart.Lease;
import io.takhin.cli.topic.TopicReader;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserList;
import io.takhin.common.admin.topic.TopicDefaults;
import io.takhin.common.admin.topic.TopicList;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code export}. */
public record ExportCommand(Clients clients) implements Command {

    /**
     * A topic gains replicas up to this number as its cluster grows. The export includes them, so that the topic has
     * them in another cluster too.
     */
    private static final int GROWN_REPLICAS_MAX = 3;

    /** The parts of the state. */
    enum Part {
        /** The defaults of topic configs. */
        DEFAULTS,
        /** Topics with their configs. */
        TOPICS,
        /** Users without passwords. */
        SUBJECTS,
        USERS,
        /** The access control list. */
        ACLS,
        /** The quotas of clients. */
        QUOTAS
    }

    private static final Option<List<Part>> ONLY = Option.value(
                    "--only",
                    "PART,...",
                    "print only these parts: defaults, topics, subjects, users, acls, quotas",
                    ExportCommand::parts,
                    List.of(Part.values()))
            .completing(new Completes.Several(new Completes.Words(Values.names(Part.class))));

    private static final View<ClusterState> VIEW = View.of(ExportCommand::names, (state, _) -> List.of());

    @Override
    public Description description() {
        return Description.of("export", "print the state of the cluster for apply")
                .details("Prints the topic defaults, all topics with partitions, replication factor and configs, all"
                        + " users, ACLs and quotas as YAML, or as JSON with -o json. Passwords are not included: to"
                        + " create the users in another cluster, add passwordFile or passwordVariable, see takhin"
                        + " apply. Not included either are records, and the other configs that Kafka's tools set for"
                        + " brokers, consumer groups and share groups; \"takhin backup create\" saves both.")
                .details("Of the schema registry it prints the latest version of each subject, and the versions that"
                        + " these refer to. In another cluster they get other ids; to keep the ids of existing"
                        + " records, use takhin schema import.")
                .options(ONLY)
                .example("takhin export > cluster.yaml", "edit the file, then run takhin apply -f cluster.yaml")
                .output(ClusterState.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        try (var client = clients.open(invocation.globals())) {
            var timeout = invocation.globals().timeoutOrDefault();
            var parts = invocation.get(ONLY);
            var subjects = parts.contains(Part.SUBJECTS)
                    ? client.call(SchemaMethods.LIST, new SchemaList.Request(false), timeout)
                    : SchemaList.Reply.OFF;
            var state = new ClusterState(
                    null,
                    parts.contains(Part.DEFAULTS) ? defaults(client, timeout) : null,
                    parts.contains(Part.TOPICS) ? topics(client, timeout) : null,
                    subjects.enabled() ? Values.name(subjects.compatibility()) : null,
                    subjects.enabled() ? SubjectPlanner.export(client, timeout, subjects) : null,
                    parts.contains(Part.USERS) ? users(client, timeout) : null,
                    parts.contains(Part.ACLS) ? acls(client, timeout) : null,
                    parts.contains(Part.QUOTAS)
                            ? client
                                    .call(SecurityMethods.QUOTA_LIST, new QuotaList.Request(), timeout)
                                    .quotas()
                                    .stream()
                                    .filter(quota -> !Lease.is(quota))
                                    .toList()
                            : null,
                    null);
            var form = invocation.globals().output();
            if (form == OutputForm.TABLE || form == OutputForm.WIDE) {
                invocation.console().out().write(Documents.yaml(state));
                invocation.console().out().flush();
            } else {
                invocation.print(VIEW, state);
            }
        }
    }

    private static List<Part> parts(String words) {
        return Arrays.stream(words.split(",", -1)).map(Values.oneOf(Part.class)).toList();
    }

    private static List<String> names(ClusterState state) {
        var names = new ArrayList<String>();
        if (state.topics() != null) {
            state.topics().forEach(topic -> names.add(topic.name()));
        }
        if (state.users() != null) {
            state.users().forEach(user -> names.add(user.name()));
        }
        return names;
    }

    private static Map<String, String> defaults(AdminClient client, Duration timeout) {
        return new TreeMap<>(client.call(AdminMethods.TOPIC_DEFAULTS, new TopicDefaults.Request(), timeout)
                .configs());
    }

    private static List<ClusterState.User> users(AdminClient client, Duration timeout) {
        return client.call(SecurityMethods.USER_LIST, new UserList.Request(), timeout).users().stream()
                .map(user -> new ClusterState.User(user.name(), user.superuser(), null, null, null))
                .toList();
    }

    private static List<ClusterState.AclEntry> acls(AdminClient client, Duration timeout) {
        return client.call(SecurityMethods.ACL_LIST, new AclList.Request(), timeout).acls().stream()
                .map(ClusterState.AclEntry::of)
                .toList();
    }

    private static List<ClusterState.Topic> topics(AdminClient client, Duration timeout) {
        var replicas = new LinkedHashMap<String, Integer>();
        client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(false), timeout)
                .all("an export")
                .forEach(topic -> replicas.put(topic.name(), topic.replicationFactor()));
        var names = replicas.keySet().stream()
                .filter(name -> !TopicPlanner.isRegistry(client, timeout, name))
                .toList();
        return TopicReader.read(client, names, () -> timeout).stream()
                .map(topic -> new ClusterState.Topic(
                        topic.name(),
                        topic.partitions(),
                        Math.max(
                                topic.replicationFactor(),
                                Math.min(replicas.getOrDefault(topic.name(), 0), GROWN_REPLICAS_MAX)),
                        new TreeMap<>(topic.configs()),
                        null,
                        null,
                        null,
                        null))
                .toList();
    }
}
