import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the components of an SBOM (CycloneDX) with the known vulnerabilities in {@code gaps.txt}. Exits with 1 if a
 * vulnerable version is shipped, or if the list has a component that is not shipped.
 *
 * <p>Run from source: {@code java -cp 'app/lib/*' Gaps.java SBOM GAPS}.
 */
final class Gaps {

    private Gaps() {}

    public static void main(String[] words) throws IOException {
        var shipped = shipped(new JsonMapper().readTree(Path.of(words[0]).toFile()));
        var gaps = Files.readAllLines(Path.of(words[1])).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split("\\s+", 3))
                // The runtime is not in the SBOM; steps/settings.sh checks it.
                .filter(gap -> !gap[0].equals("java"))
                .toList();
        int found = 0;
        for (var gap : gaps) {
            var versions = shipped.getOrDefault(gap[0], List.of());
            if (versions.isEmpty()) {
                System.err.println("gaps: " + gap[0] + " is not shipped: remove its line from the list");
                found++;
            }
            for (var version : versions) {
                if (Version.parse(version).compareTo(Version.parse(gap[1])) < 0) {
                    System.err.println("gaps: " + gap[0] + " " + version + " is older than " + gap[1] + ": " + gap[2]);
                    found++;
                }
            }
        }
        System.err.println("gaps: " + gaps.size() + " checked, " + found + " found");
        System.exit(found == 0 ? 0 : 1);
    }

    private static Map<String, List<String>> shipped(JsonNode sbom) {
        var shipped = new HashMap<String, List<String>>();
        addComponents(sbom, shipped);
        return shipped;
    }

    /** All components, including nested ones. */
    private static void addComponents(JsonNode parent, Map<String, List<String>> shipped) {
        for (var component : parent.path("components")) {
            shipped.merge(
                    component.path("group").asString() + ":"
                            + component.get("name").asString(),
                    List.of(component.get("version").asString()),
                    (some, more) -> java.util.stream.Stream.of(some, more)
                            .flatMap(List::stream)
                            .toList());
            addComponents(component, shipped);
        }
    }
}
