package io.takhin.common.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that the references in docs match the types. */
class ReferencesTest {

    private static final String COMMAND =
            "mvn -pl takhin-common -am test -Dtest=ReferencesTest -Dtakhin.references=write";

    /** Tests run in their module's directory. */
    private static final Path DOCS = Path.of("..", "docs");

    private static void check(String name, String text) throws IOException {
        var file = DOCS.resolve(name);
        if ("write".equals(System.getProperty("takhin.references"))) {
            Files.createDirectories(DOCS);
            Files.writeString(file, text);
        }
        var present = Files.exists(file) ? Files.readString(file) : "";
        assertEquals(text, present, () -> "docs/" + name + " is stale; regenerate it: " + COMMAND);
    }

    @Test
    void reportsTheAdminApi() throws IOException {
        check("reference/admin-api.md", References.adminApi());
    }

    @Test
    void reportsTheConfiguration() throws IOException {
        check("reference/configuration.md", ConfigReferences.reference());
    }

    @Test
    void givesEditorsASchemaOfTheConfiguration() throws IOException {
        check("takhin.schema.json", ConfigReferences.schema());
    }
}
