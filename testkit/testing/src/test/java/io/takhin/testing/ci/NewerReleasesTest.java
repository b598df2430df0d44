package io.takhin.testing.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.testing.ci.NewerReleases.Older;
import io.takhin.testing.ci.NewerReleases.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewerReleasesTest {

    @Test
    void findsOlderReleasesAndTheirReasons(@TempDir Path directory) throws IOException {
        // Given
        var pom = Files.writeString(directory.resolve("pom.xml"), """
            <project>
              <artifactId>own</artifactId><version>1</version>
              <properties>
                <!-- Not the newest: it has a fault. -->
                <version.kept>1.9</version.kept>
                <!-- Small. -->
                <version.behind>1.9</version.behind>
              </properties>
              <dependency><groupId>g</groupId><artifactId>kept</artifactId><version>${version.kept}</version></dependency>
              <dependency><groupId>g</groupId><artifactId>behind</artifactId><version>${version.behind}</version></dependency>
              <dependency><groupId>g</groupId><artifactId>newest</artifactId><version>1.10</version></dependency>
              <!-- Not the newest: tests need old clients. -->
              <items><item><groupId>g</groupId><artifactId>old</artifactId><version>1.9</version></item></items>
              <plugin><artifactId>plugin</artifactId><version>1.9</version></plugin>
            </project>
            """);

        // When
        var older = NewerReleases.older(NewerReleases.uses(List.of(pom)), _ -> List.of("1.10", "1.9", "2.0-M1"));

        // Then
        assertEquals(
                List.of(
                        new Older(new Use("g", "kept", "1.9", true), "1.10"),
                        new Older(new Use("g", "behind", "1.9", false), "1.10"),
                        new Older(new Use("g", "old", "1.9", true), "1.10"),
                        new Older(new Use("org.apache.maven.plugins", "plugin", "1.9", false), "1.10")),
                older);
    }
}
