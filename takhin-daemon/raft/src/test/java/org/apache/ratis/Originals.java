package org.apache.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarFile;

/** The original jars, which the build copies for tests, and the classes of this module that replace parts of them. */
public final class Originals {

    private static final Path DIRECTORY = Path.of("target", "original");
    private static final Path SOURCES = Path.of("src", "main", "java");
    private static final String CLASS = ".class";
    private static final String SOURCE = ".java";

    private Originals() {}

    /** The jars as URLs, for a class loader. */
    public static URL[] jars() {
        return files().stream().map(Originals::url).toArray(URL[]::new);
    }

    /** The class files by name, for instance {@code org/apache/ratis/util/IOUtils.class}. */
    static SortedMap<String, byte[]> classes() throws IOException {
        var classes = new TreeMap<String, byte[]>();
        for (var file : files()) {
            try (var jar = new JarFile(file.toFile())) {
                for (var entry : jar.stream()
                        .filter(entry -> entry.getName().endsWith(CLASS))
                        .toList()) {
                    try (var in = jar.getInputStream(entry)) {
                        classes.put(entry.getName(), in.readAllBytes());
                    }
                }
            }
        }
        return classes;
    }

    /**
     * Names of the replacing classes in this module's sources, for instance
     * {@code org.apache.ratis.util.ConcurrentUtils}.
     */
    static List<String> patches() throws IOException {
        var patches = new ArrayList<String>();
        try (var sources = Files.walk(SOURCES)) {
            sources.map(SOURCES::relativize)
                    .map(Path::toString)
                    .filter(name -> name.endsWith(SOURCE) && !name.startsWith("io"))
                    .map(name -> name.substring(0, name.length() - SOURCE.length()))
                    .map(name -> name.replace('/', '.'))
                    .sorted()
                    .forEach(patches::add);
        }
        return patches;
    }

    /** The top-level class that a class file belongs to. */
    static String owner(String classFile) {
        return classFile
                .substring(0, classFile.length() - CLASS.length())
                .replaceFirst("\\$.*", "")
                .replace('/', '.');
    }

    private static List<Path> files() {
        try (var files = Files.list(DIRECTORY)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("the phase generate-test-resources copies the original jars", e);
        }
    }

    private static URL url(Path file) {
        try {
            return file.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e);
        }
    }
}
