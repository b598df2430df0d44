package io.takhin.cli.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.cli.fake.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;

/** The files in packaging for containers, as tests read them. */
final class Deployment {

    static final Path PACKAGING = Path.of("..", "packaging");
    static final Path CHART = PACKAGING.resolve("kubernetes").resolve("takhin");
    static final Path MANIFESTS = PACKAGING.resolve("kubernetes").resolve("takhin.yaml");
    static final Path COMPOSE = PACKAGING.resolve("compose").resolve("compose.yaml");
    static final Path IMAGE = PACKAGING.resolve("oci").resolve("Containerfile");

    private static final Pattern IMAGE_VARIABLE = Pattern.compile("(TAKHIN_[A-Z_]+)=(\\S+)");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\(([A-Z_]+)\\)");

    private Deployment() {}

    /** The documents of a YAML file. */
    static List<Map<String, Object>> documents(Path file) throws IOException {
        var all = new Yaml().loadAll(Files.readString(file));
        return StreamSupport.stream(all.spliterator(), false)
                .map(Deployment::mapping)
                .toList();
    }

    /** A member of nested mappings and lists, by its path. */
    static Object at(Object node, String path) {
        var found = node;
        for (var name : path.split("/", -1)) {
            found = found instanceof List<?> list
                    ? list.get(Integer.parseInt(name))
                    : mapping(found).get(name);
        }
        return found;
    }

    @SuppressWarnings("unchecked") // What YAML gives.
    static Map<String, Object> mapping(Object node) {
        return (Map<String, Object>) node;
    }

    /** The container of the manifests. */
    static Map<String, Object> container() throws IOException {
        return container(MANIFESTS);
    }

    static Map<String, Object> container(Path manifests) throws IOException {
        return documents(manifests).stream()
                .filter(document -> document.get("kind").equals("StatefulSet"))
                .map(document -> mapping(at(document, "spec/template/spec/containers/0")))
                .findFirst()
                .orElseThrow();
    }

    /** Renders the chart with values that are given as for {@code helm --set}. */
    static Tool.Result render(String values) throws IOException, InterruptedException {
        assumeTrue(Tool.isThere("helm"), "helm is not installed");
        return new Tool("helm", "template", "takhin", CHART.toString(), "--set", values).run("");
    }

    /** The environment of a pod, as Kubernetes makes it. */
    static Map<String, String> environment(Map<String, Object> container, int index) {
        var environment = new LinkedHashMap<String, String>();
        for (var variable : (List<?>) container.get("env")) {
            var name = (String) at(variable, "name");
            var value = mapping(variable).containsKey("value")
                    ? (String) at(variable, "value")
                    : field((String) at(variable, "valueFrom/fieldRef/fieldPath"), index);
            environment.put(
                    name, REFERENCE.matcher(value).replaceAll(reference -> environment.get(reference.group(1))));
        }
        return environment;
    }

    private static String field(String path, int index) {
        return switch (path) {
            case "metadata.name" -> "takhin-" + index;
            case "metadata.labels['apps.kubernetes.io/pod-index']" -> String.valueOf(index);
            default -> throw new IllegalArgumentException(path);
        };
    }

    /** The variables that the image sets. */
    static Map<String, String> image() throws IOException {
        var environment = new LinkedHashMap<String, String>();
        IMAGE_VARIABLE
                .matcher(Files.readString(IMAGE))
                .results()
                .forEach(found -> environment.put(found.group(1), found.group(2)));
        return environment;
    }

    /** The environments of all nodes of the compose file, by their names. */
    static Map<String, Map<String, String>> compose() throws IOException {
        var nodes = new LinkedHashMap<String, Map<String, String>>();
        for (var service :
                mapping(documents(COMPOSE).getFirst().get("services")).entrySet()) {
            var environment = new LinkedHashMap<>(image());
            mapping(at(service.getValue(), "environment"))
                    .forEach((name, value) ->
                            environment.put(name, String.valueOf(value).replaceAll("[$][{]\\w+:-(.*)}", "$1")));
            nodes.put(service.getKey(), environment);
        }
        return nodes;
    }
}
