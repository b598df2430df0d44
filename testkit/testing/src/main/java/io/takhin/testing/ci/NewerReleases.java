package io.takhin.testing.ci;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Comment;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/**
 * Lists the libraries and plugins that have a newer release in Maven Central: {@code NewerReleases POM...}. Exits 1 if
 * one of them has no reason for its older release. A reason is a comment that starts with {@value #REASON}, before the
 * version, its property or an element that contains it.
 *
 * <p>The Versions plugin of Maven would miss the artifacts that the build copies or unpacks.
 */
public final class NewerReleases {

    private static final String REASON = "Not the newest:";
    private static final String CENTRAL = "https://repo.maven.apache.org/maven2/";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern LISTED = Pattern.compile("<version>([^<]+)</version>");

    /** A release that a pom names, and whether it gives a reason for not taking the newest. */
    record Use(String group, String artifact, String version, boolean hasReason) {}

    /** A use that is behind. */
    record Older(Use use, String newest) {}

    private NewerReleases() {}

    public static void main(String[] poms) {
        List<Older> older;
        try (var http = HttpClient.newBuilder().connectTimeout(TIMEOUT).build()) {
            older = older(uses(Arrays.stream(poms).map(Clone::file).toList()), use -> releases(http, use));
        }
        older.forEach(each -> System.out.printf(
                "%s %s:%s %s, newest %s%n",
                each.use.hasReason ? "kept:   " : "UPDATE: ",
                each.use.group,
                each.use.artifact,
                each.use.version,
                each.newest));
        System.exit(older.stream().allMatch(each -> each.use.hasReason) ? 0 : 1);
    }

    /** Milestones and candidates do not count, unless the release in use has the same suffix. */
    static List<Older> older(List<Use> uses, Function<Use, List<String>> releases) {
        var older = new ArrayList<Older>();
        for (var use : uses) {
            releases.apply(use).stream()
                    .filter(release -> suffix(release).equals(suffix(use.version)))
                    .max(Comparator.comparing(Version::parse))
                    .filter(newest -> Version.parse(newest).compareTo(Version.parse(use.version)) > 0)
                    .ifPresent(newest -> older.add(new Older(use, newest)));
        }
        return older;
    }

    private static String suffix(String version) {
        return version.replaceFirst("^[0-9.-]+", "");
    }

    /** Each pom may use the properties of all others. */
    static List<Use> uses(List<Path> poms) {
        var elements = poms.stream().flatMap(NewerReleases::elements).toList();
        var properties = new HashMap<String, Element>();
        elements.stream()
                .filter(element -> element.getParentNode().getNodeName().equals("properties"))
                .forEach(property -> properties.putIfAbsent("${" + property.getTagName() + "}", property));
        return elements.stream()
                .filter(element -> element.getTagName().equals("version")
                        && !element.getParentNode().getNodeName().equals("project"))
                .flatMap(version -> use(version, properties).stream())
                .distinct()
                .toList();
    }

    private static Optional<Use> use(Element version, Map<String, Element> properties) {
        var group = sibling(version, "groupId").orElse("org.apache.maven.plugins");
        var value = properties.getOrDefault(version.getTextContent(), version);
        return sibling(version, "artifactId")
                .filter(_ -> !group.startsWith("io.takhin"))
                .map(artifact ->
                        new Use(group, artifact, value.getTextContent(), hasReason(version) || hasReason(value)));
    }

    private static Optional<String> sibling(Node node, String name) {
        return Stream.iterate(node.getParentNode().getFirstChild(), each -> each != null, Node::getNextSibling)
                .filter(each -> each.getNodeName().equals(name))
                .map(Node::getTextContent)
                .findFirst();
    }

    private static boolean hasReason(Node node) {
        return Stream.iterate(node, each -> each != null, Node::getParentNode)
                .flatMap(outer -> Stream.iterate(
                        outer.getPreviousSibling(),
                        each -> each != null && !(each instanceof Element),
                        Node::getPreviousSibling))
                .anyMatch(each -> each instanceof Comment comment
                        && comment.getData().strip().startsWith(REASON));
    }

    private static Stream<Element> elements(Path pom) {
        try {
            var all = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(pom.toFile())
                    .getElementsByTagName("*");
            return IntStream.range(0, all.getLength()).mapToObj(i -> (Element) all.item(i));
        } catch (IOException | ParserConfigurationException | SAXException e) {
            throw new IllegalArgumentException("can't read " + pom, e);
        }
    }

    private static List<String> releases(HttpClient http, Use use) {
        var list = URI.create(CENTRAL + use.group.replace('.', '/') + "/" + use.artifact + "/maven-metadata.xml");
        try {
            var reply = http.send(
                    HttpRequest.newBuilder(list).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            if (reply.statusCode() != 200) {
                throw new IOException("status " + reply.statusCode());
            }
            return LISTED.matcher(reply.body())
                    .results()
                    .map(each -> each.group(1))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("can't read " + list, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
