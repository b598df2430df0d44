package io.takhin.cli.names;

import io.takhin.cli.command.Catalogue;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.cli.names.PublicName.Presence;
import io.takhin.cli.names.PublicName.Role;
import io.takhin.cli.run.Commands;
import io.takhin.cli.state.ClusterState;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.admin.stream.WatchUpdate;
import io.takhin.common.config.ConfigKey;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.json.RecordShape;
import io.takhin.daemon.admin.notify.Alert;
import io.takhin.daemon.admin.notify.Message;
import io.takhin.daemon.core.metadata.OwnConfig;
import io.takhin.daemon.kafka.group.RedeliveryBackoff;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Lists all public names of this build, from the models that the program and its references are made of. */
final class PublicNames {

    static final Path METRICS = Clone.file("docs/reference/metrics.md");
    static final Path CHART = Clone.file("packaging/kubernetes/takhin/values.schema.json");

    /** The packages of the test kit's API. Their subpackages are not part of it. */
    private static final List<String> TEST_KIT = List.of(
            "testkit/junit/src/main/java/io/takhin/junit",
            "testkit/testcontainers/src/main/java/io/takhin/testcontainers");

    /** The sources that read variables which belong to no key and no option. */
    private static final List<String> VARIABLE_READERS =
            List.of("takhin-cli/src/main/java", "takhin-common/s3/src/main/java", "packaging/launcher");

    /** TAKHIN_ORDERLY_EXIT is only for tests. */
    private static final Pattern VARIABLE = Pattern.compile(
            "\"(?!TAKHIN_ORDERLY_EXIT)((?:TAKHIN|AWS)_[A-Z_]+|XDG_[A-Z]+_HOME|NO_COLOR|CLICOLOR_FORCE|PAGER)\"");

    /** A row of the page of metrics: name, type, unit and labels. */
    private static final Pattern METRIC = Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\|[^|]*\\|([^|]*)\\|");

    private static final Pattern WORD = Pattern.compile("\\w+");

    private PublicNames() {}

    static List<PublicName> all() throws IOException {
        var all = new ArrayList<>(CommandNames.globals());
        var catalogue = catalogue();
        for (var entry : catalogue.entries()) {
            all.addAll(CommandNames.of(catalogue.command(entry).description()));
        }
        var consumed = Clone.file("takhin-cli/src/main/resources/io/takhin/cli/about/record-schema.json");
        all.addAll(SchemaNames.of("takhin consume record", Role.OUTPUT, Files.readString(consumed)));
        all.addAll(codes());
        all.addAll(keys(ConfigKey.all()));
        all.addAll(variables());
        all.addAll(ownConfigs());
        all.addAll(document("apply file", Role.INPUT, "object", ClusterState.class));
        all.addAll(document("webhook message", Role.OUTPUT, "object", Message.class));
        all.addAll(metrics(Files.readString(METRICS)));
        all.addAll(admin());
        for (var directory : TEST_KIT) {
            for (var source : Clone.sources(Clone.file(directory))) {
                if (source.getParent().endsWith(directory)) {
                    all.addAll(JavaNames.of(Files.readString(source)));
                }
            }
        }
        all.addAll(chart(Files.readString(CHART)));
        return all;
    }

    static Catalogue catalogue() {
        return Commands.all(_ -> new FakeAdminClient(), () -> {});
    }

    private static List<PublicName> codes() {
        var all = new ArrayList<PublicName>();
        for (var error : ErrorCode.values()) {
            var type = "exit " + ExitCode.of(error).code() + ", status " + error.httpStatus();
            all.add(PublicName.optional("error " + RecordShape.enumName(error), Role.OUTPUT, type));
        }
        for (var problem : Problem.values()) {
            all.add(PublicName.optional("problem " + problem.code(), Role.OUTPUT, ""));
        }
        all.add(PublicName.optional("problem " + Alert.LAG, Role.OUTPUT, ""));
        return all;
    }

    /** The variable of a key is a part of it, so one upgrade step covers both. */
    static List<PublicName> keys(List<ConfigKey> keys) {
        var all = new ArrayList<PublicName>();
        for (var key : keys) {
            all.add(PublicName.optional(key.path(), Role.INPUT, type(key)));
            all.add(PublicName.optional(key.path() + " variable " + key.variable(), Role.INPUT, ""));
            if (key.type() instanceof Class<?> type && type.isEnum()) {
                RecordShape.enumNames(type).forEach(value -> all.add(PublicName.value(key.path(), Role.INPUT, value)));
            }
            all.addAll(keys(key.members("*")));
        }
        return all;
    }

    private static String type(ConfigKey key) {
        if (key.type() instanceof Class<?> type) {
            return type.isEnum() ? "enum" : type.getSimpleName().toLowerCase(Locale.ROOT);
        }
        return key.isMap() ? "map" : "list";
    }

    private static List<PublicName> variables() throws IOException {
        var all = new ArrayList<PublicName>();
        for (var directory : VARIABLE_READERS) {
            try (var files = Files.walk(Clone.file(directory))) {
                for (var file : files.filter(path -> path.toString().matches(".*\\.(java|c)"))
                        .toList()) {
                    VARIABLE.matcher(Files.readString(file))
                            .results()
                            .forEach(found -> all.add(PublicName.optional(found.group(1), Role.INPUT, "variable")));
                }
            }
        }
        return all;
    }

    private static List<PublicName> ownConfigs() {
        var all = new ArrayList<PublicName>();
        for (var config : OwnConfig.ALL) {
            var name = "topic config " + config.name();
            all.add(PublicName.optional(name, Role.INPUT, ""));
            config.values().forEach(value -> all.add(PublicName.value(name, Role.INPUT, value)));
        }
        for (var name : RedeliveryBackoff.CONFIGS.keySet()) {
            all.add(PublicName.optional("group config " + name, Role.INPUT, ""));
        }
        return all;
    }

    /** Reads the page that {@code MetricsReferenceTest} keeps equal to the definitions. */
    static List<PublicName> metrics(String page) {
        var all = new ArrayList<PublicName>();
        METRIC.matcher(page).results().forEach(row -> {
            all.add(PublicName.optional(row.group(1), Role.OUTPUT, row.group(2)));
            WORD.matcher(row.group(3))
                    .results()
                    .map(label -> row.group(1) + "{" + label.group() + "}")
                    .forEach(name -> all.add(new PublicName(name, Role.OUTPUT, Presence.REQUIRED, "label")));
        });
        return all;
    }

    private static List<PublicName> admin() {
        var all = new ArrayList<PublicName>();
        for (var method : AdminMethods.all()) {
            all.addAll(method(method.name(), RecordShape.enumName(method.kind()), method.request(), method.reply()));
        }
        all.addAll(method("produce", "stream", ProduceOpen.class, ProduceMessage.class));
        all.addAll(method("consume", "stream", ConsumeRequest.class, ConsumeMessage.class));
        all.addAll(method("watch", "stream", WatchRequest.class, WatchUpdate.class));
        all.addAll(document("admin error reply", Role.REPLY, "object", AdminError.class));
        return all;
    }

    static List<PublicName> method(String name, String kind, Class<?> request, Class<?> reply) {
        var all = document("admin " + name + " request", Role.REQUEST, kind, request);
        all.addAll(document("admin " + name + " reply", Role.REPLY, "object", reply));
        return all;
    }

    static List<PublicName> document(String name, Role role, String kind, Class<?> type) {
        var all = new ArrayList<>(RecordNames.of(name, role, type));
        all.add(PublicName.optional(name, role, kind));
        return all;
    }

    static List<PublicName> chart(String schema) throws IOException {
        return SchemaNames.of("chart values", Role.INPUT, schema);
    }
}
