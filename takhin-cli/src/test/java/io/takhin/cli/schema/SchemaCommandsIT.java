package io.takhin.cli.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for schemas with real nodes. Texts have single quotes for double ones. */
class SchemaCommandsIT {

    private static final String ID = "{'name':'id','type':'long'}";

    @TempDir
    private static Path directory;

    @AutoClose
    private static ProcessCluster shared;

    private ProcessCluster node;
    private String input = "";
    private String errors = "";

    @BeforeAll
    static void start() throws IOException {
        shared = CliNodes.startDev(directory, Map.of());
    }

    @BeforeEach
    void useTheSharedNode() {
        node = shared;
    }

    private static String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text.replace('\'', '"'))
                .toString();
    }

    private static String order(String... fields) throws IOException {
        return file("order.avsc", "{'type':'record','name':'Order','fields':[" + String.join(",", fields) + "]}");
    }

    private String run(ExitCode expected, String line) {
        var cli = CliNodes.cli(node, 1).in(input.replace('\'', '"'));
        input = "";
        assertEquals(expected, cli.run(line.split(" ")), () -> line + ": " + cli.out() + cli.err());
        errors = cli.err();
        return cli.out().replace('"', '\'');
    }

    private String run(String line) {
        return run(ExitCode.OK, line);
    }

    private static void assertHas(String wanted, String text) {
        assertTrue(text.contains(wanted), text);
    }

    @Test
    void checksRegistersComparesAndDeletes() throws IOException {
        run(ExitCode.NOT_FOUND, "schema check life " + order(ID));
        assertHas("first version", run("schema check life --allow-new " + order(ID)));
        assertEquals(
                "dry run: would register version 1 of subject life\n",
                run("schema register life --dry-run " + order(ID)));
        assertHas("registered version 1 of subject life, id ", run("schema register life " + order(ID)));
        assertHas("unchanged: the schema is version 1", run("schema register life " + order(ID)));
        run(ExitCode.BAD_DATA, "schema check life " + order("{'name':'id'}"));

        var breaking = order(ID, "{'name':'price','type':'int'}");
        assertHas(
                "Order.price: the writer lacks this field",
                run(ExitCode.CONDITION_FALSE, "schema check life " + breaking));
        run(ExitCode.CONFLICT, "schema register life --compatibility FULL " + breaking);
        assertHas("Compatibility:  backward", run("schema show life -o wide"));
        assertHas("+      'name': 'price',", run("schema diff life -f " + breaking));
        assertHas("version 2", run("schema register life --compatibility forward " + breaking));
        assertHas("not backward compatible: version 2 can't read all records of version 1", run("schema diff life"));
        assertFalse(run("schema show life 1").contains("price"));

        run(ExitCode.REFUSED, "schema delete life 2");
        assertEquals("soft-deleted version 2 of subject life\n", run("schema delete life 2 --yes"));
        assertHas("unchanged", run("schema delete life 2 --yes"));
        assertEquals(
                "permanently deleted versions 1, 2 of subject life\n", run("schema delete life --permanent --yes"));
        assertFalse(run("schema list --deleted -o name").contains("life"));
        run(ExitCode.NOT_FOUND, "schema delete life --yes");
    }

    @Test
    void encodesSearchesAndDecodesRecords() throws IOException {
        // Given
        run("schema register orders-key " + file("key.avsc", "'string'"));
        run("schema register money " + file("money.proto", "syntax = 'proto3'; message Money { int32 cents = 1; }"));
        run("schema register orders-value -r money.proto=money "
                + file("order.proto", "syntax = 'proto3'; import 'money.proto'; message Order { Money price = 1; }"));
        run("topic create orders -c schema.validation.key=id -c schema.validation.value=decode");

        // When
        input = "a|{'price':{'cents':1}}\nb|{'prize':{}}\nc|{'price':{'cents':3}}\n";
        run(ExitCode.PARTIAL, "produce orders --encode --on-error skip -f %k|%v\\n");
        assertHas("record 2", errors);
        input = "plain\n";
        run(ExitCode.BAD_DATA, "produce orders");

        // Then
        var last = "{'price':{'cents':3}}\n";
        assertEquals("'a'|{'price':{'cents':1}}\n'c'|" + last, run("consume orders --decode --to end -f %k|%v\\n"));
        assertEquals(last, run("consume orders --decode --to end --json-field price.cents=3"));
        assertEquals(last, run("consume orders --decode --tail 1 --key c"));
        assertEquals(
                last,
                run("consume orders --from 1 --to end --schema-registry http://"
                        + node.ready().schemaRegistry()));
        assertFalse(run("consume orders --to end").contains("price"));
        var terminal = CliNodes.cli(node, 1).onTerminal();
        terminal.run("consume", "orders", "--to", "end");
        assertHas("cents", terminal.out());
        run(
                ExitCode.CONFLICT,
                "apply --prune --dry-run -f "
                        + file(
                                "prune.yaml",
                                "{subjects: [], topics: [{name: orders, configs: {schema.validation.value: id}}]}"));
        run("topic describe orders");
        assertHas("schema violations of topic orders: 1 record", errors);
    }

    @Test
    void restoresAValidatedTopicAndWarnsOfAnotherRegistry() throws IOException {
        run("schema register saved-value " + order(ID));
        run("topic create saved -c schema.validation.value=id");
        input = "{'id':1}\n";
        run("produce saved --encode");
        var backup = directory.resolve("backup.zip");
        run("backup create " + backup);

        assertHas("restored 1 record", run("backup restore-topic " + backup + " saved --as copy"));
        assertFalse(errors.contains("another schema registry"), errors);
        assertHas("schema.validation.value  id", run("topic describe copy"));
        try (var other = CliNodes.startDev(Files.createDirectory(directory.resolve("staging")), Map.of())) {
            node = other;
            run("backup restore-topic " + backup + " saved");
            assertHas("another schema registry", errors);
        }
    }

    @Test
    void namesTheRecordThatCannotBeDecoded() {
        input = "\0\0\1\0\0x\n";
        run("produce lost");
        run(ExitCode.NOT_FOUND, "consume lost --decode --to end");
        assertHas("can't decode offset 0 of lost-0: schema 65536 is not in", errors);
    }

    @Test
    void movesSchemasToOtherClusters() throws IOException {
        // Given: a reference to an old version, whose number another cluster will not have
        for (var symbols : List.of("'A'", "'A','B'", "'A','B','C'")) {
            run("schema register z-kind "
                    + file("kind.avsc", "{'type':'enum','name':'Kind','symbols':[" + symbols + "]}"));
        }
        run("schema delete z-kind 1 --yes");
        run("schema register a/user --compatibility none -r Kind=z-kind@2 " + order("{'name':'kind','type':'Kind'}"));
        var cli = CliNodes.cli(node, 1);
        assertEquals(ExitCode.OK, cli.run("export", "--only", "topics,subjects"), cli::err);
        var exported = Files.writeString(directory.resolve("state.yaml"), cli.out());
        assertFalse(Files.readString(exported).contains("_schemas"));
        assertHas("unchanged", run("apply --prune -f " + exported));
        var all = run("schema list --deleted -o json");
        var source = " http://" + shared.ready().schemaRegistry();

        try (var other = CliNodes.startDev(Files.createDirectory(directory.resolve("applied")), Map.of())) {
            node = other;
            assertHas(
                    "would create subject a/user (version 1, compatibility none)",
                    run("apply --dry-run -f " + exported));
            assertEquals("", run("schema list -o name"));
            run("apply -f " + exported);
            assertHas("Kind=z-kind@1", run("schema show a/user -o wide"));
            assertHas("unchanged", run("apply -f " + exported));

            var before = run("schema list -o json");
            run(ExitCode.CONFLICT, "schema import" + source);
            assertEquals(before, run("schema list -o json"));
            run("apply --prune --yes -f " + file("none.yaml", "subjects: []"));
            assertEquals("", run("schema list -o name"));
        }
        try (var other = CliNodes.startDev(Files.createDirectory(directory.resolve("imported")), Map.of())) {
            node = other;
            assertHas("would import", run("schema import --dry-run" + source));
            assertEquals("", run("schema list -o name"));
            run("schema import" + source);
            assertEquals(all, run("schema list --deleted -o json"));
            assertHas("1 (deleted)", run("schema show z-kind 1 -o wide"));
            assertHas("unchanged", run("schema import" + source));
        }
    }
}
