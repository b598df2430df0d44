import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Lists the skipped tests and the slowest test classes of a build: {@code TestReport BUILD_DIRECTORY...}. */
public final class TestReport {

    private static final int SLOWEST = 25;

    private record TestClass(String name, double seconds) {}

    public static void main(String[] buildDirectories) throws Exception {
        var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        var classes = new ArrayList<TestClass>();
        System.out.println("Skipped tests:");
        for (var report : reports(buildDirectories)) {
            var suite = parser.parse(report.toFile()).getDocumentElement();
            var name = suite.getAttribute("name").replaceFirst(".*\\.", "");
            classes.add(new TestClass(name, Double.parseDouble(suite.getAttribute("time"))));
            printSkipped(name, suite.getElementsByTagName("skipped"));
        }
        System.out.printf(
                "The slowest of %d test classes, which took %.0f s together:%n",
                classes.size(), classes.stream().mapToDouble(TestClass::seconds).sum());
        classes.stream()
                .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
                .limit(SLOWEST)
                .forEach(slow -> System.out.printf("%6.0f s  %s%n", slow.seconds(), slow.name()));
    }

    private static void printSkipped(String testClass, NodeList skipped) {
        for (int i = 0; i < skipped.getLength(); i++) {
            var element = (Element) skipped.item(i);
            var reason = element.hasAttribute("message") ? element.getAttribute("message") : element.getTextContent();
            System.out.printf(
                    "  %s.%s: %s%n",
                    testClass,
                    ((Element) element.getParentNode()).getAttribute("name"),
                    reason.lines().findFirst().orElse(""));
        }
    }

    private static List<Path> reports(String[] buildDirectories) throws IOException {
        var reports = new ArrayList<Path>();
        for (var build : buildDirectories) {
            for (var kind : List.of("surefire-reports", "failsafe-reports")) {
                if (Files.isDirectory(Path.of(build, kind))) {
                    try (var files = Files.newDirectoryStream(Path.of(build, kind), "TEST-*.xml")) {
                        files.forEach(reports::add);
                    }
                }
            }
        }
        reports.sort(null);
        return reports;
    }
}
