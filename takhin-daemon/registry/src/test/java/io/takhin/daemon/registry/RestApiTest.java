package io.takhin.daemon.registry;

import static io.takhin.daemon.registry.RegistryNode.body;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.registry.core.SchemaRecord;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestApiTest {

    private static final String INT = body("'int'", "");
    private static final String LONG = body("'long'", "");
    private static final String STRING = body("'string'", "");

    private final MemoryLog log = new MemoryLog();

    @AutoClose
    private final RegistryNode node = new RegistryNode(log, 100_000, 1);

    private static String record(String fields) {
        return body("{'type':'record','name':'R','fields':[" + fields + "]}", "");
    }

    private static String value(int version, int id, String type) {
        return body("'" + type + "'", "'subject':'a','version':" + version + ",'id':" + id + ",'deleted':false");
    }

    private void foreign(String key, String value) {
        log.add(key.replace('\'', '"'), value == null ? null : value.replace('\'', '"'));
    }

    @Test
    void givesAnEqualSchemaOneIdAndOneVersion() {
        // When
        var first = node.call("POST /subjects/a/versions", INT);
        var again = node.call("POST /subjects/a/versions", body("{'type': 'int'}", "'id':-1,'ruleSet':null,'new':1"));
        var elsewhere = node.call("POST /subjects/b%2Fc+d/versions", INT);

        // Then
        assertEquals(
                List.of("{'id':1,'version':1}"),
                List.of(first, again, elsewhere).stream().distinct().toList());
        assertEquals("['a','b/c+d']", node.call("GET /schemas/ids/1/subjects"));
        assertEquals("{'subject':'a','version':1,'id':1,'schema':'\\'int\\''}", node.call("POST /subjects/a", INT));
        assertEquals(node.call("GET /subjects/a/versions/latest"), node.call("GET /subjects/a/versions/-1"));
        var guid = node.json("GET /schemas/ids/1", "").get("guid").asString();
        assertEquals("{'schema':'\\'int\\''}", node.call("GET /schemas/guids/" + guid));
        assertEquals(2, node.audited.size());
        assertEquals("schema.register [subject a: version 1, id 1] YES", node.audited.getFirst());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        GET /subjects/none/versions | | 40401
        GET /subjects/a/versions/2 | | 40402
        GET /subjects/a/versions/0 | | 42202
        GET /schemas/ids/2 | | 40403
        GET /schemas/ids/x | | 40403
        GET /config/a | | 40408
        GET /mode/a | | 40409
        GET /associations/resources/-/a | | 404
        GET /subjects/:.other:a/versions | | 422
        GET /subjects/%zz/versions | | 400
        GET /exporters | | 422
        PUT /subjects | | 405
        POST /subjects/a | {'schema':'[]'} | 40403
        POST /subjects/a/versions | {'schema': | 400
        POST /subjects/a/versions | {} | 42201
        POST /subjects/a/versions | {'schema':'{'} | 42201
        POST /subjects/a/versions | {'schema':'{}','schemaType':'XML'} | 42201
        POST /subjects/a/versions | {'schema':'{}','schemaType':'JSON'} | 409
        POST /subjects/b/versions | {'schema':'[]','id':7} | 42205
        POST /subjects/b/versions | {'schema':'[]','ruleSet':{'domainRules':[{}]}} | 422
        POST /subjects/b/versions | {'schema':'[]','references':[{'name':'n','subject':'a','version':2}]} | 42201
        PUT /config | {'compatibility':'SOME'} | 42203
        PUT /config/a | {'alias':'b'} | 422
        PUT /mode | {'mode':'SOME'} | 42204
        PUT /mode | {'mode':'IMPORT'} | 42205
        DELETE /subjects/a?permanent=true | | 40405
        DELETE /subjects/a/versions/1?permanent=true | | 40407
        """)
    void refusesWithConfluentsCodeAndChangesNothing(String line, String body, int code) {
        // Given
        node.call("POST /subjects/a/versions", INT);
        var before = log.records();

        // Then
        assertEquals("error " + code, node.call(line, body == null ? "" : body));
        assertEquals(before, log.records());
    }

    /** The subject has the versions string and long. */
    @ParameterizedTest
    @CsvSource({
        "NONE, true, true, true",
        "BACKWARD, false, false, true",
        "BACKWARD_TRANSITIVE, false, false, false",
        "FORWARD, false, true, true",
        "FORWARD_TRANSITIVE, false, false, false",
        "FULL, false, false, true",
        "FULL_TRANSITIVE, false, false, false"
    })
    void checksTheVersionsAndDirectionsOfALevel(String level, boolean other, boolean narrower, boolean same) {
        // Given
        node.call("PUT /config", "{'compatibility':'NONE'}");
        node.call("POST /subjects/a/versions", STRING);
        node.call("POST /subjects/a/versions", LONG);
        node.call("PUT /config/a", "{'compatibility':'" + level + "'}");

        // When
        var results = List.of(body("'boolean'", ""), INT, body("['long']", "")).stream()
                .map(body -> node.json("POST /compatibility/subjects/a/versions", body)
                        .get("is_compatible")
                        .asBoolean())
                .toList();

        // Then
        assertEquals(List.of(other, narrower, same), results);
    }

    @Test
    void saysWhichFieldBreaksWhichRule() {
        // Given
        assertEquals("{'is_compatible':true}", node.call("POST /compatibility/subjects/a/versions/latest", record("")));
        node.call("POST /subjects/a/versions", record(""));

        // When
        var refusal = node.json("POST /subjects/a/versions", record("{'name':'price','type':'int'}"));

        // Then
        assertEquals(
                "Schema being registered is incompatible with an earlier schema for subject \"a\", whose level is"
                        + " BACKWARD: the new schema as the reader of version 1: R.price: the writer lacks this field,"
                        + " and the reader has no default (READER_FIELD_MISSING_DEFAULT_VALUE)",
                refusal.get("message").asString());
    }

    @Test
    void keepsTheIdOfASoftDeletedSchemaAndRetiresThatOfAPermanentlyDeletedOne() {
        // Given
        node.call("POST /subjects/a/versions", INT);
        node.call("POST /subjects/a/versions", LONG);

        // When deleted softly
        assertEquals("[1,2]", node.call("DELETE /subjects/a"));

        // Then
        assertEquals("[]", node.call("GET /subjects"));
        assertEquals("['a']", node.call("GET /subjects?deleted=true"));
        assertEquals("error 40404", node.call("DELETE /subjects/a"));
        assertEquals("error 40406", node.call("DELETE /subjects/a/versions/1"));
        assertEquals("'long'", node.call("GET /schemas/ids/2/schema"));
        assertTrue(node.call("POST /subjects/a?deleted=true", LONG).contains("'version':2"));
        assertEquals("{'id':1,'version':3}", node.call("POST /subjects/a/versions", INT));

        // When deleted permanently
        assertEquals("2", node.call("DELETE /subjects/a/versions/2?permanent=true"));
        log.compact();

        // Then
        try (var restarted = new RegistryNode(log, 100_000, 2)) {
            assertEquals("error 40403", restarted.call("GET /schemas/ids/2"));
            assertEquals("{'id':3,'version':1}", restarted.call("POST /subjects/b/versions", STRING));
            restarted.call("PUT /mode/c", "{'mode':'IMPORT'}");
            assertEquals("error 42205", restarted.call("POST /subjects/c/versions", body("'null'", "'id':2")));
            assertEquals("{'id':2,'version':1}", restarted.call("POST /subjects/c/versions", body("'long'", "'id':2")));
        }
    }

    @Test
    void deletesNoVersionThatAnIdDependsOn() {
        // Given
        node.call("POST /subjects/part/versions", record(""));
        node.call(
                "POST /subjects/a/versions",
                body("['R']", "'references':[{'name':'R','subject':'part','version':-1}]"));

        // Then
        assertEquals("[2]", node.call("GET /subjects/part/versions/1/referencedby"));
        assertEquals("error 42206", node.call("DELETE /subjects/part"));
        assertEquals("[1]", node.call("DELETE /subjects/a"));
        assertEquals("[1]", node.call("DELETE /subjects/part"));
        assertEquals("error 42206", node.call("DELETE /subjects/part?permanent=true"));
    }

    @Test
    void importsIdsVersionsAndTextsUnchanged() {
        // Given
        node.call("PUT /mode", "{'mode':'IMPORT'}");

        // When
        var imported = node.call("POST /subjects/a/versions", body("{ 'type' : 'int' }", "'id':40,'version':7"));

        // Then
        assertEquals("{'id':40,'version':7}", imported);
        assertEquals("{ 'type' : 'int' }", node.call("GET /schemas/ids/40/schema"));
        assertEquals("error 42205", node.call("POST /subjects/b/versions", body("'long'", "'id':40")));
        assertEquals("error 42205", node.call("POST /subjects/a/versions", body("'long'", "'id':41,'version':7")));
        assertEquals("error 42205", node.call("POST /subjects/b/versions", LONG));
        node.call("PUT /mode", "{'mode':'READONLY'}");
        assertEquals("{'id':40,'version':7}", node.call("POST /subjects/a/versions", INT));
        assertEquals("error 42205", node.call("POST /subjects/a/versions", LONG));
        assertEquals("error 42205", node.call("DELETE /subjects/a"));
        node.call("DELETE /mode");
        assertEquals("{'id':41,'version':8}", node.call("POST /subjects/a/versions", LONG));
    }

    @Test
    void findsOneProtobufSchemaInBothForms() {
        // Given
        var type = "'schemaType':'PROTOBUF'";
        node.call("POST /subjects/a/versions", body("syntax = 'proto3'; message A { A a = 1; }", type));

        // When
        var descriptor = node.json("GET /schemas/ids/1?format=serialized", "")
                .get("schema")
                .asString();

        // Then
        assertEquals("{'id':1,'version':1}", node.call("POST /subjects/b/versions", body(descriptor, type)));
        assertEquals(
                "syntax = 'proto3';\n\nmessage A {\n  .A a = 1;\n}\n", node.call("GET /subjects/b/versions/1/schema"));
    }

    @Test
    void readsTheRecordsOfOtherRegistries() {
        // Given
        foreign("{'keytype':'NOOP','magic':0}", null);
        foreign("not JSON", "at all");
        foreign("{'subject':'a','version':1,'magic':1,'keytype':'SCHEMA'}", value(1, 10, "int"));
        foreign("{'keytype':'SCHEMA','subject':'a','version':2,'seq':3,'node':0}", value(2, 11, "long"));
        foreign("{'keytype':'SCHEMA','subject':'a','version':2,'seq':3,'node':1}", value(2, 11, "null"));
        foreign("{'keytype':'SCHEMA','subject':':.other:a','version':1,'magic':1}", value(1, 10, "null"));
        foreign("{'keytype':'DELETE_SUBJECT','subject':'a','magic':0}", "{'subject':'a','version':1}");
        foreign("{'keytype':'CONFIG','subject':null,'magic':0}", "{'compatibilityLevel':'FULL'}");

        // Then
        assertEquals("[2]", node.call("GET /subjects/a/versions"));
        assertEquals("'int'", node.call("GET /schemas/ids/10/schema"));
        assertEquals("'long'", node.call("GET /schemas/ids/11/schema"));
        assertEquals("{'compatibilityLevel':'FULL'}", node.call("GET /config/a?defaultToGlobal=true"));
        assertEquals("{'id':12,'version':1}", node.call("POST /subjects/b/versions", STRING));
    }

    @Test
    void writesConfluentsRecords() {
        // When
        var guid = node.json("POST /subjects/a/versions", INT).get("guid").asString();

        // Then
        assertEquals(
                new SchemaRecord(
                        "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":1,\"magic\":1}",
                        "{\"subject\":\"a\",\"version\":1,\"id\":1,\"guid\":\"" + guid
                                + "\",\"schema\":\"\\\"int\\\"\",\"deleted\":false}"),
                log.records().getLast());
    }

    @Test
    void showsAndChangesOnlyWhatPermissionsAllow() {
        // Given
        node.call("POST /subjects/secret/versions", record(""));
        node.call("POST /subjects/readable/versions", INT);

        // When
        node.permissions = Set.of("READ readable", "WRITE own");

        // Then
        assertEquals("{'id':3,'version':1}", node.call("POST /subjects/own/versions", LONG));
        assertEquals("['own','readable']", node.call("GET /subjects"));
        assertEquals(2, node.json("GET /schemas", "").size());
        assertEquals("'int'", node.call("GET /schemas/ids/2/schema"));
        var referring = body("['R']", "'references':[{'name':'R','subject':'secret','version':1}]");
        assertEquals("error 40301", node.call("POST /subjects/own/versions", referring));
        for (var line : List.of(
                "GET /schemas/ids/1",
                "GET /schemas/ids/1/versions",
                "GET /subjects/secret/versions",
                "GET /subjects/secret/versions/1/schema",
                "GET /config/secret",
                "POST /subjects/secret",
                "POST /compatibility/subjects/secret/versions",
                "POST /subjects/readable/versions",
                "DELETE /subjects/own",
                "DELETE /subjects/own/versions/1",
                "PUT /config/own",
                "DELETE /config",
                "PUT /mode",
                "DELETE /mode/own")) {
            assertEquals("error 40301", node.call(line, STRING), line);
        }
    }

    @Test
    void refusesSchemasBeyondItsMemoryButStillDeletes() {
        // Given
        var large = "{'type':'int','note':'" + "x".repeat(60_000);
        node.call("POST /subjects/a/versions", body(large + "1'}", ""));
        var second = body(large + "2'}", "");

        // Then
        assertEquals("error 42205", node.call("POST /subjects/b/versions", second));
        node.call("DELETE /subjects/a");
        node.call("DELETE /subjects/a?permanent=true");
        assertEquals("{'id':2,'version':1}", node.call("POST /subjects/b/versions", second));
    }

    @Test
    void refusesANewUnitOfANumber() {
        UnaryOperator<String> price = scale ->
                record("{'name':'price','type':['null',{'type':'bytes','logicalType':'decimal','precision':9,'scale':"
                        + scale + "}]}");
        node.call("POST /subjects/a/versions", price.apply("2"));

        var refusal = node.json("POST /subjects/a/versions", price.apply("4"))
                .get("message")
                .asString();

        assertTrue(refusal.contains("R.price: the reader would take the writer's decimal with the scale 2"), refusal);
    }

    @Test
    void keepsProducersWorkingWhoseSchemasOnlyAnotherRegistryAccepts() {
        // Given
        var flawed = "{'name':'a','type':'string','default':null}";
        var edition = "'schemaType':'PROTOBUF'";
        var rules = "'ruleSet':{'domainRules':[{'name':'encrypt'}]}";
        foreign(
                "{'keytype':'SCHEMA','subject':'a','version':1}",
                body("{'type':'record','name':'R','fields':[" + flawed + "]}", "'subject':'a','version':1,'id':1"));
        foreign(
                "{'keytype':'SCHEMA','subject':'b','version':1}",
                body("edition = '2023';", edition + ",'subject':'b','version':1,'id':2"));
        foreign(
                "{'keytype':'SCHEMA','subject':'c','version':1}",
                body("'int'", rules + ",'subject':'c','version':1,'id':3"));

        // Then
        assertEquals("{'id':1,'version':1}", node.call("POST /subjects/a/versions", record(" " + flawed)));
        assertEquals(
                "{'id':2,'version':1}", node.call("POST /subjects/b/versions", body("edition = '2023';", edition)));
        assertEquals("{'id':3,'version':1}", node.call("POST /subjects/c/versions", INT));
        assertEquals(
                "{'id':4,'version':2}",
                node.call("POST /subjects/a/versions", record(flawed + ",{'name':'b','type':'int','default':0}")));
        assertEquals(
                42201,
                node.json("POST /subjects/new/versions", record(flawed))
                        .get("error_code")
                        .asInt());
        assertEquals(
                422,
                node.json("POST /subjects/c/versions", LONG).get("error_code").asInt());
    }
}
