package io.takhin.testing.ci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/**
 * One test in a report of Surefire or Failsafe.
 *
 * @param testClass the simple name of the top-level class
 * @param method without parameters; empty if the class failed or was skipped as a whole
 * @param reason the first line of the message of a test that did not pass
 */
record TestResult(String testClass, String method, Status status, String reason, double seconds) {

    enum Status {
        PASSED,
        SKIPPED,
        FAILED
    }

    /** The name that {@code -Dit.test} takes. */
    String name() {
        return method.isEmpty() ? testClass : testClass + "#" + method;
    }

    /** The report files in a directory, which may be missing. */
    static List<Path> reports(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("TEST-.*\\.xml"))
                    .sorted()
                    .toList();
        }
    }

    /** The tests in all report files of a directory. */
    static List<TestResult> readAll(Path directory) throws IOException {
        var results = new ArrayList<TestResult>();
        for (var report : reports(directory)) {
            try {
                var tests = DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(report.toFile())
                        .getElementsByTagName("testcase");
                for (int i = 0; i < tests.getLength(); i++) {
                    results.add(of((Element) tests.item(i)));
                }
            } catch (ParserConfigurationException | SAXException e) {
                var testClass = report.getFileName().toString().replaceFirst(".*\\.(\\w+).*\\.xml", "$1");
                results.add(new TestResult(testClass, "", Status.FAILED, "its report is incomplete", 0));
            }
        }
        return results;
    }

    private static TestResult of(Element test) {
        var testClass = test.getAttribute("classname").replaceAll(".*\\.|\\$.*", "");
        var name = test.getAttribute("name");
        var method = name.equals(test.getAttribute("classname")) ? "" : name.replaceFirst("(?s)\\W.*", "");
        double seconds = Double.parseDouble(test.getAttribute("time"));
        for (var kind : List.of("failure", "error", "skipped")) {
            if (test.getElementsByTagName(kind).item(0) instanceof Element cause) {
                var text = cause.hasAttribute("message") ? cause.getAttribute("message") : cause.getTextContent();
                var status = kind.equals("skipped") ? Status.SKIPPED : Status.FAILED;
                return new TestResult(
                        testClass,
                        method,
                        status,
                        text.strip().lines().findFirst().orElse(""),
                        seconds);
            }
        }
        return new TestResult(testClass, method, Status.PASSED, "", seconds);
    }
}
