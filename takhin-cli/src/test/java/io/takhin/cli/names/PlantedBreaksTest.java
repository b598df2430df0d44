package io.takhin.cli.names;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.names.PublicName.Role;
import io.takhin.common.config.ConfigKey;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes the sources of the list as a careless commit would, and expects the comparison to notice. */
class PlantedBreaksTest {

    private static final String GONE = "is gone";
    private static final Option<Boolean> FORCE = Option.flag("--force", "");

    private final Description create =
            PublicNames.catalogue().describe("topic create").orElseThrow();

    enum State {
        UP,
        DOWN
    }

    enum FewerStates {
        UP
    }

    record Node(String id, int port, State state) {}

    record Renamed(String name, int port, State state) {}

    record Retyped(String id, String port, State state) {}

    record Narrowed(String id, int port, FewerStates state) {}

    record Loose(@Nullable String id, int port, State state) {}

    record WithOptional(
            String id, int port, State state, @Nullable String rack) {}

    record WithDefaulted(String id, int port, State state, boolean voter) {}

    record WithRequired(String id, int port, State state, String rack) {}

    record Empty() {}

    @Test
    void findsARemovedOption() throws IOException {
        // Given
        var options = create.options().stream()
                .filter(option -> !option.name().equals("--partitions"))
                .toList();

        // When
        var breaks = Breaks.between(CommandNames.of(create), CommandNames.of(createWith(options)));

        // Then
        assertEquals(Map.of("takhin topic create --partitions", GONE), breaks);
    }

    @Test
    void findsOptionsThatAcceptLess() throws IOException {
        var text = Option.value("--to", "X", "", Values::text);
        var required = Option.required("--to", "X", "", Values::text);

        assertEquals(Map.of("takhin x --force alias -f", GONE), options(Option.flag("-f, --force", ""), FORCE));
        assertEquals(Map.of("takhin x --to repeated", GONE), options(Option.list("--to", "X", "", Values::text), text));
        assertEquals(Map.of("takhin x --to", "has become required"), options(text, required));
        assertEquals(Map.of("takhin x --to", "is new, so it must be optional"), options(FORCE, FORCE, required));
        assertEquals(
                Map.of("takhin x --to", "was input \"option\", and is input \"flag\""),
                options(text, Option.flag("--to", "")));
        assertEquals(
                Map.of("takhin x --to=down", GONE),
                options(Option.choice("--to", "X", "", State.UP), Option.choice("--to", "X", "", FewerStates.UP)));
    }

    @Test
    void acceptsOptionsThatAcceptMore() throws IOException {
        var text = Option.value("--to", "X", "", Values::text);

        assertEquals(Map.of(), options(FORCE, Option.flag("-f, --force", ""), text));
        assertEquals(Map.of(), options(Option.required("--to", "X", "", Values::text), text));
        assertEquals(Map.of(), options(text, Option.list("--to", "X", "", Values::text)));
        assertEquals(
                Map.of(),
                options(Option.choice("--to", "X", "", FewerStates.UP), Option.choice("--to", "X", "", State.UP)));
    }

    @Test
    void findsARequiredArgumentAndALostExitCode() throws IOException {
        // Given
        var before = command()
                .arguments(Argument.optional("A", "", Completes.NOTHING, Values::text))
                .exits(ExitCode.NOT_FOUND);
        var after = command().arguments(Argument.one("B", "", Completes.NOTHING, Values::text));

        // When
        var breaks = commands(before, after);

        // Then
        assertEquals(Map.of("takhin x argument 1", "has become required", "takhin x exit 3", GONE), breaks);
    }

    @Test
    void namesEachRemovedCommandButNotItsParts() throws IOException {
        // Given
        var before = new ArrayList<>(
                CommandNames.of(command().options(FORCE).output(Node.class).build()));
        before.addAll(CommandNames.of(Description.of("x y", "").build()));

        // When
        var breaks = Breaks.between(before, List.of());

        // Then
        assertEquals(Map.of("takhin x", GONE, "takhin x y", GONE), breaks);
    }

    @Test
    void findsOutputThatAScriptCanNoLongerRead() throws IOException {
        assertEquals(Map.of("takhin x output.id", GONE), outputs(Node.class, Renamed.class));
        assertEquals(Map.of("takhin x output.id", "may be missing now"), outputs(Node.class, Loose.class));
        assertEquals(Map.of("takhin x output.state=down", GONE), outputs(Node.class, Narrowed.class));
        assertEquals(
                Map.of("takhin x output.port", "was output \"integer\", and is output \"string\""),
                outputs(Node.class, Retyped.class));
    }

    @Test
    void acceptsMoreOutput() throws IOException {
        assertEquals(Map.of(), outputs(Node.class, WithRequired.class));
        assertEquals(Map.of(), outputs(Loose.class, Node.class));
        assertEquals(Map.of(), outputs(Narrowed.class, Node.class));
    }

    @Test
    void findsAFileThatWouldBeRefused() {
        assertEquals(Set.of("x.id", "x.name"), documents(Role.INPUT, Node.class, Renamed.class));
        assertEquals(Set.of("x.id"), documents(Role.INPUT, Loose.class, Node.class));
        assertEquals(Set.of(), documents(Role.INPUT, Narrowed.class, WithDefaulted.class));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "REPLY"})
    void findsAMessageThatEitherReleaseWouldRefuse(Role role) {
        assertEquals(Set.of("x.id", "x.name"), documents(role, Node.class, Renamed.class));
        assertEquals(Set.of("x.port"), documents(role, Node.class, Retyped.class));
        assertEquals(Set.of("x.id"), documents(role, Node.class, Loose.class));
        assertEquals(Set.of("x.id"), documents(role, Loose.class, Node.class));
        assertEquals(Set.of("x.state=down"), documents(role, Node.class, Narrowed.class));
        assertEquals(Set.of("x.state=down"), documents(role, Narrowed.class, Node.class));
        assertEquals(Set.of("x.rack"), documents(role, Node.class, WithRequired.class));
        assertEquals(Set.of(), documents(role, Node.class, WithOptional.class));
    }

    @Test
    void acceptsANewMemberThatIsAlwaysWrittenOnlyInReplies() {
        assertEquals(Set.of("x.voter"), documents(Role.REQUEST, Node.class, WithDefaulted.class));
        assertEquals(Set.of("x.id", "x.port", "x.state"), documents(Role.REQUEST, Empty.class, Node.class));
        assertEquals(Set.of(), documents(Role.REPLY, Node.class, WithDefaulted.class));
    }

    @Test
    void acceptsANewMethodButNotTheLossOfOneWithoutMembers() {
        // Given
        var health = PublicNames.method("health", "read", Empty.class, Empty.class);
        var more = new ArrayList<>(health);
        more.addAll(PublicNames.method("health.more", "change", Node.class, Node.class));

        // Then
        assertEquals(Map.of(), Breaks.between(health, more));
        assertEquals(
                Map.of("admin health request", GONE, "admin health reply", GONE), Breaks.between(health, List.of()));
    }

    @Test
    void findsARemovedKey() {
        // Given
        var keys = ConfigKey.all().stream()
                .filter(key -> !key.path().equals("storage.flush"))
                .toList();

        // When
        var breaks = Breaks.between(PublicNames.keys(ConfigKey.all()), PublicNames.keys(keys));

        // Then
        assertEquals(Map.of("storage.flush", GONE), breaks);
    }

    @Test
    void findsARenamedMetricOrLabel() throws IOException {
        var page = PublicNames.METRICS;

        assertEquals(Set.of("takhin_ready"), edited(PublicNames::metrics, page, "`takhin_ready`", "`takhin_up`"));
        assertEquals(Set.of("takhin_info{version}"), edited(PublicNames::metrics, page, "`version`", "`release`"));
    }

    @Test
    void findsARenamedValueOfTheChart() throws IOException {
        assertEquals(
                Set.of("chart values.storage.className"),
                edited(PublicNames::chart, PublicNames.CHART, "\"className\"", "\"class\""));
    }

    @Test
    void findsAChangedMethodOfTheTestKit() throws IOException {
        // Given
        var type = "io.takhin.testcontainers.TakhinContainer";
        var file = Clone.file("testkit/testcontainers/src/main/java/" + type.replace('.', '/') + ".java");

        // Then
        assertEquals(
                Set.of(type + ".withTopic(String, int)"),
                edited(JavaNames::of, file, "withTopic(String name, int", "withTopic(String name, long"));
        assertEquals(
                Set.of(type + ".getBootstrapServers()"),
                edited(JavaNames::of, file, "public String getBootstrapServers", "String getBootstrapServers"));
        assertEquals(
                Set.of(type + ".getBootstrapServers()"),
                edited(JavaNames::of, file, "getBootstrapServers() {", "getBootstrapServers() throws Exception {"));
    }

    private interface Lister {
        List<PublicName> list(String text) throws IOException;
    }

    private static Set<String> edited(Lister lister, Path file, String old, String replacement) throws IOException {
        var text = Files.readString(file);
        return Breaks.between(lister.list(text), lister.list(text.replace(old, replacement)))
                .keySet();
    }

    private Description createWith(List<Option<?>> options) {
        return new Description(
                create.path(),
                create.summary(),
                create.details(),
                create.arguments(),
                options,
                create.exits(),
                create.examples(),
                create.output());
    }

    private static Description.Builder command() {
        return Description.of("x", "");
    }

    private static Map<String, String> commands(Description.Builder before, Description.Builder after)
            throws IOException {
        return Breaks.between(CommandNames.of(before.build()), CommandNames.of(after.build()));
    }

    private static Map<String, String> options(Option<?> before, Option<?>... after) throws IOException {
        return commands(command().options(before), command().options(after));
    }

    private static Map<String, String> outputs(Class<? extends Record> before, Class<? extends Record> after)
            throws IOException {
        return commands(command().output(before), command().output(after));
    }

    private static Set<String> documents(Role role, Class<?> before, Class<?> after) {
        return Breaks.between(
                        PublicNames.document("x", role, "object", before),
                        PublicNames.document("x", role, "object", after))
                .keySet();
    }
}
