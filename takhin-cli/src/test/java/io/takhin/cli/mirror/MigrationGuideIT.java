package io.takhin.cli.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/guides/move-from-kafka.md in order, against a source that requires a login. */
@Tag("soak")
class MigrationGuideIT {

    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    private static final String BEFORE = """
        set -euo pipefail
        export PATH=$PWD:$PATH
        cat >kafka.properties <<END
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=SCRAM-SHA-256
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="reader" password="S3CRET";
        END
        echo S3CRET | takhin user create reader --password-file - --bootstrap $SOURCE
        takhin batch --bootstrap $SOURCE - <<END
        topic create orders --partitions 1
        produce orders --file numbers
        topic trim orders --to 10 --yes
        group seek billing --topic orders --to 60
        END
        """;

    /** What could show the credentials, while they are stored. */
    private static final String MEANWHILE = """
        takhin batch - <<END
        mirror list -o json
        top --once
        export
        debug bundle --file bundle.zip --yes
        backup create backup
        END
        unzip -p bundle.zip >bundle.txt
        for manifest in backup/*/manifests/*; do tail -c +6 $manifest | gzip -dc >>bundle.txt; done
        """;

    private static final String AFTER = """
        echo 100 | takhin produce orders
        takhin consume orders --to end -f 'record %o %v\\n'
        takhin group lag billing -o json
        """;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void movesATopicAndAConsumerGroupWithoutShowingASecret() throws IOException, InterruptedException {
        try (var source = new ProcessCluster(CliNodes.SERVE);
                var target = new ProcessCluster(CliNodes.SERVE)) {
            // Given
            source.environment(
                    Map.of("TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext", "TAKHIN_KAFKA_SASL_MECHANISMS", "SCRAM-SHA-256"));
            source.startVoters(Files.createDirectory(directory.resolve("source")), 1);
            target.startVoters(Files.createDirectory(directory.resolve("target")), 1);
            Files.write(
                    directory.resolve("numbers"),
                    IntStream.range(0, 100).mapToObj(String::valueOf).toList());
            var program = Files.writeString(
                    directory.resolve("takhin"),
                    "#!/bin/sh\nexec '" + String.join("' '", ProgramCommand.of(List.of())) + "' \"$@\"\n");
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
            var blocks = new ArrayList<>(
                    BLOCK.matcher(Files.readString(Path.of("..", "docs", "guides", "move-from-kafka.md")))
                            .results()
                            .map(block -> block.group(1).replace("kafka1:9092", source.kafka(1)))
                            .toList());
            blocks.add(2, MEANWHILE);
            Files.writeString(directory.resolve("guide.sh"), BEFORE + String.join("", blocks) + AFTER);

            // When
            var result = new Tool("bash", "-c", "cd '" + directory + "' && exec bash guide.sh")
                    .home(directory)
                    .env("SOURCE", source.admin(1))
                    .env("TAKHIN_BOOTSTRAP", target.admin(1))
                    .deadline(8, TimeUnit.MINUTES)
                    .run("");

            // Then
            var output = result.out() + result.err();
            System.out.println(output);
            assertEquals(0, result.code(), output);
            assertEquals(
                    IntStream.rangeClosed(10, 100)
                            .mapToObj(n -> "record " + n + " " + n)
                            .toList(),
                    output.lines().filter(line -> line.startsWith("record ")).toList());
            assertTrue(
                    output.matches("(?s).*\"committed\": ?60.*") && output.matches("(?s).*Mirror:? +old current.*"),
                    output);
            var shown =
                    output + Files.readString(directory.resolve("bundle.txt")) + target.log(1) + target.outputOfRun(1);
            assertFalse(shown.contains("S3CRET"));
        }
    }
}
