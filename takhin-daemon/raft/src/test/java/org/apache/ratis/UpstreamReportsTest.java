package org.apache.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the bug reports for Ratis: the test on each page fails with the original classes and passes with the patched
 * ones.
 */
@Tag("long")
class UpstreamReportsTest {

    /** Requests a new interface, which no patch can add. */
    private static final String UNPATCHED = "factory-of-the-log.md";

    private static final Pattern TEST =
            Pattern.compile("```java\n(package ([a-z.]+);.*?public class (\\w+).*?)```", Pattern.DOTALL);

    @TempDir
    private Path directory;

    static List<Path> pages() throws IOException {
        try (var files = Files.list(Path.of("upstream"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void showsAFaultOfRatisThatAPatchMends(Path page) throws Exception {
        // Given
        var test = compile(page);

        // When
        var original = run(
                test,
                Stream.concat(Arrays.stream(Originals.jars()), Arrays.stream(classPath()))
                        .toArray(URL[]::new));
        var patched = run(test, classPath());

        // Then
        assertTrue(original.isPresent(), "Ratis has fixed this: remove the patch (see PATCHES.md) and the page");
        assertInstanceOf(AssertionError.class, original.get());
        if (!page.endsWith(UNPATCHED)) {
            assertEquals(Optional.empty(), patched);
        }
    }

    private String compile(Path page) throws IOException {
        var test = TEST.matcher(Files.readString(page));
        assertTrue(test.find(), "no test is on " + page);
        var source = Files.writeString(directory.resolve(test.group(3) + ".java"), test.group(1));
        var compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            var messages = new StringWriter();
            var options = List.of(
                    "-proc:none", "-d", directory.toString(), "-classpath", System.getProperty("java.class.path"));
            boolean compiled = compiler.getTask(messages, files, null, options, null, files.getJavaFileObjects(source))
                    .call();
            assertTrue(compiled, messages.toString());
        }
        return test.group(2) + "." + test.group(3);
    }

    /** Runs a test class. Returns the failure, if any. */
    private Optional<Throwable> run(String test, URL[] classPath) throws Exception {
        var all = Stream.concat(Stream.of(directory.toUri().toURL()), Arrays.stream(classPath))
                .toArray(URL[]::new);
        var thread = Thread.currentThread();
        var before = thread.getContextClassLoader();
        try (var loader = new RatisLoader(all)) {
            thread.setContextClassLoader(loader);
            var type = loader.loadClass(test);
            for (var method : type.getDeclaredMethods()) {
                if (method.isAnnotationPresent(Test.class)) {
                    method.invoke(type.getDeclaredConstructor().newInstance());
                }
            }
            return Optional.empty();
        } catch (InvocationTargetException e) {
            return Optional.of(e.getCause());
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static URL[] classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(UpstreamReportsTest::url)
                .toArray(URL[]::new);
    }

    private static URL url(String file) {
        try {
            return Path.of(file).toUri().toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Loads Ratis's classes itself, so that a test in the same package can access package-private members. */
    private static final class RatisLoader extends URLClassLoader {

        RatisLoader(URL[] classPath) {
            super(classPath, UpstreamReportsTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            // The patches pass Ratis's types to this module's classes.
            boolean own = name.startsWith("org.apache.ratis.") || name.startsWith("io.takhin.raft.");
            if (!own || name.startsWith("org.apache.ratis.thirdparty.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                var loaded = findLoadedClass(name);
                if (loaded != null) {
                    return loaded;
                }
                try {
                    return findClass(name);
                } catch (ClassNotFoundException e) {
                    return super.loadClass(name, resolve);
                }
            }
        }
    }
}
