import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Describes the components of an installation: {@code legal/sbom.cdx.json} (CycloneDX), {@code legal/THIRD-PARTY.txt},
 * and the licence files from each jar. The SBOM lists exactly the jars in {@code lib}. Fails if Maven's SBOM lacks a
 * jar, or a licence is unknown. A jar of this project that contains other jars lists them as nested components.
 *
 * <p>Run from source: {@code java -cp 'app/lib/*' Supply.java MAVENS_SBOM APP VERSION EPOCH_SECONDS}.
 */
final class Supply {

    private static final JsonMapper JSON =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    /** Licences that are missing or ambiguous in poms, according to the projects themselves. */
    private static final Map<String, String> LICENCES = Map.of(
            "jline-native", "BSD-3-Clause",
            "jline-reader", "BSD-3-Clause",
            "jline-terminal", "BSD-3-Clause",
            "ratis-common", "Apache-2.0",
            "ratis-server", "Apache-2.0",
            "ratis-server-api", "Apache-2.0",
            "metrics-core", "Apache-2.0",
            "preact", "MIT",
            "uplot", "MIT");

    /** The libraries of the web UI. Other parts of this project's jars are patched. */
    private static final String PAGE_LIBRARIES = "org.webjars.npm";

    private static final Pattern PART = Pattern.compile("META-INF/maven/(?!io\\.takhin/).*/pom\\.properties");

    private final Path app;
    private final Map<String, Path> jars = new HashMap<>();
    private final Map<String, String> licences = new TreeMap<>();

    private Supply(Path app) {
        this.app = app;
    }

    public static void main(String[] words) throws IOException {
        var supply = new Supply(Path.of(words[1]));
        supply.run(Path.of(words[0]), words[2], Instant.ofEpochSecond(Long.parseLong(words[3])));
    }

    private void run(Path mavens, String version, Instant time) throws IOException {
        try (var files = Files.list(app.resolve("lib"))) {
            files.filter(Files::isRegularFile)
                    .forEach(jar -> jars.put(jar.getFileName().toString(), jar));
        }
        var bom = (ObjectNode) JSON.readTree(mavens.toFile());
        ((ObjectNode) bom.get("metadata")).put("timestamp", time.toString());
        var program = (ObjectNode) bom.at("/metadata/component");
        program.put("type", "application").put("name", "takhin").put("version", version);
        program.remove("purl");
        checkJar(program.deepCopy(), "takhin-cli-");
        var components = (ArrayNode) bom.get("components");
        var unshipped = new HashSet<String>();
        for (int i = components.size() - 1; i >= 0; i--) {
            var component = (ObjectNode) components.get(i);
            if (!addJar(component)) {
                unshipped.add(component.get("bom-ref").asString());
                components.remove(i);
            }
        }
        remove(unshipped, (ArrayNode) bom.get("dependencies"));
        if (!jars.isEmpty()) {
            throw new IllegalStateException("jars that the SBOM does not list: " + jars.keySet());
        }
        components.add(runtime());
        JSON.writeValue(app.resolve("legal/sbom.cdx.json").toFile(), bom);
        Files.writeString(app.resolve("legal/THIRD-PARTY.txt"), thirdParty());
    }

    private void checkJar(ObjectNode component, String prefix) {
        var name = jars.keySet().stream().filter(jar -> jar.startsWith(prefix)).findFirst();
        setHash(component, jars.remove(name.orElseThrow()));
    }

    private static void remove(Set<String> refs, ArrayNode dependencies) {
        for (int i = dependencies.size() - 1; i >= 0; i--) {
            if (refs.contains(dependencies.get(i).get("ref").asString())) {
                dependencies.remove(i);
            } else if (dependencies.get(i).get("dependsOn") instanceof ArrayNode targets) {
                targets.removeIf(target -> refs.contains(target.asString()));
            }
        }
    }

    /**
     * False for a component that isn't shipped: Maven also lists annotation libraries that other components declare.
     */
    private boolean addJar(ObjectNode component) {
        var name = component.get("name").asString();
        var version = component.get("version").asString();
        var purl = component.get("purl").asString();
        var classifier = purl.contains("classifier=") ? "-" + purl.replaceFirst(".*classifier=([^&]*).*", "$1") : "";
        var file = name + "-" + version + classifier + ".jar";
        var jar = jars.remove(file);
        if (jar == null) {
            return false;
        }
        setHash(component, jar);
        if (purl.startsWith("pkg:maven/io.takhin/")) {
            addParts(component, jar);
        } else {
            licences.put(name + " " + version + classifier, licenceOf(component));
            copyLegalFiles(jar, file.substring(0, file.length() - ".jar".length()));
        }
        return true;
    }

    /** The components contained in a jar of this project, identified by their Maven properties. */
    private void addParts(ObjectNode component, Path jar) {
        try (var content = new JarFile(jar.toFile())) {
            for (var entry : content.stream().toList()) {
                if (PART.matcher(entry.getName()).matches()) {
                    var part = new Properties();
                    part.load(content.getInputStream(entry));
                    var name = part.getProperty("artifactId");
                    var version = part.getProperty("version");
                    var purl = "pkg:maven/" + part.getProperty("groupId") + "/" + name + "@" + version + "?type=jar";
                    var listed = component
                            .withArray("components")
                            .addObject()
                            .put("type", "library")
                            .put("bom-ref", purl)
                            .put("group", part.getProperty("groupId"))
                            .put("name", name)
                            .put("version", version)
                            .put("purl", purl);
                    listed.putArray("licenses").addObject().put("expression", licenceOf(listed));
                    boolean patched = !part.getProperty("groupId").equals(PAGE_LIBRARIES);
                    listed.putObject("pedigree")
                            .put(
                                    "notes",
                                    patched
                                            ? "without the classes that " + jar.getFileName() + " replaces"
                                            : "only the files that " + jar.getFileName() + " uses");
                    licences.put(name + " " + version + (patched ? " (patched)" : ""), licenceOf(listed));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // With the version, because two major releases of Jackson are shipped.
        copyLegalFiles(
                jar,
                component.get("name").asString() + "-"
                        + component.get("version").asString());
    }

    /** Hashes of the shipped file, because picocli is compiled by this build. */
    private static void setHash(ObjectNode component, Path jar) {
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
            component
                    .putArray("hashes")
                    .addObject()
                    .put("alg", "SHA-256")
                    .put("content", HexFormat.of().formatHex(digest));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String licenceOf(ObjectNode component) {
        var names = StreamSupport.stream(component.path("licenses").spliterator(), false)
                .map(entry -> entry.has("expression")
                        ? entry.get("expression").asString()
                        : entry.at("/license/id")
                                .asString(entry.at("/license/name").asString()))
                .collect(Collectors.joining(" or "));
        var name = component.get("name").asString();
        var licence = LICENCES.getOrDefault(name, names);
        if (licence.isBlank()) {
            throw new IllegalStateException(
                    "the licence of " + name + " is unknown: look it up and add it to Supply.java");
        }
        return licence;
    }

    private void copyLegalFiles(Path jar, String directory) {
        try (var content = new JarFile(jar.toFile())) {
            for (var entry : content.stream().toList()) {
                var file = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
                var plain = file.toUpperCase(Locale.ROOT).replaceFirst("\\.(TXT|MD)$", "");
                if (!entry.isDirectory()
                        && plain.matches("(LICENSE|LICENCE|NOTICE|COPYING)([-_.][A-Z0-9_.-]*)?")
                        && !file.endsWith(".class")) {
                    var target = app.resolve("legal").resolve(directory).resolve(file);
                    Files.createDirectories(target.getParent());
                    if (!Files.exists(target)) {
                        Files.write(target, content.getInputStream(entry).readAllBytes());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The JDK that runs this program is also the one that was linked. */
    private ObjectNode runtime() {
        var version = System.getProperty("java.runtime.version");
        var maker = System.getProperty("java.vendor");
        licences.put(
                "Java runtime " + version + " (" + maker + ")",
                "GPL-2.0-only WITH Classpath-exception-2.0, see runtime/legal");
        var component = JSON.createObjectNode()
                .put("type", "platform")
                .put("bom-ref", "java-runtime")
                .put("publisher", maker)
                .put("name", "openjdk")
                .put("version", version)
                .put("cpe", "cpe:2.3:a:oracle:openjdk:" + version.replaceFirst("\\+.*", "") + ":*:*:*:*:*:*:*");
        component.putArray("licenses").addObject().put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
        return component;
    }

    private String thirdParty() {
        return "takhin is under the Apache License 2.0 (LICENSE). It includes these third-party components under their"
                + " own licences.\n"
                + "The licence and notice files of a component are in the directory with its name.\n\n"
                + licences.entrySet().stream()
                        .map(entry -> entry.getKey() + "\n    " + entry.getValue() + "\n")
                        .collect(Collectors.joining());
    }
}
