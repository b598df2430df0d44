package org.apache.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that every reference from the compiled classes of Ratis, Kafka and the metrics library resolves. They were
 * compiled against classes that this module replaces.
 */
class LinkageTest {

    private static final List<String> PATCHED = List.of("org/apache/ratis/", "com/yammer/metrics/");

    private static final String UNPATCHED = "org/apache/ratis/thirdparty/";

    private final Map<String, ClassModel> classes = new HashMap<>();

    @Test
    void everyReferenceToAClassOfThisModuleFindsItsMember() throws IOException {
        // Given
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            read(Path.of(entry));
        }
        assertTrue(classes.containsKey("org/apache/ratis/server/RaftServer"), classes.size() + " classes");
        assertTrue(
                classes.containsKey("org/apache/kafka/server/metrics/KafkaYammerMetrics"),
                "Kafka's classes are missing");

        // When
        var missing = new TreeSet<String>();
        for (var user : List.copyOf(classes.values())) {
            for (var constant : user.constantPool()) {
                var problem = switch (constant) {
                    case ClassEntry type
                    when isPatched(type) && !classes.containsKey(type.asInternalName()) -> type.asInternalName();
                    case MemberRefEntry member
                    when isPatched(member.owner()) && !resolves(member) ->
                        member.owner().asInternalName() + "." + member.name() + member.type();
                    default -> null;
                };
                if (problem != null) {
                    missing.add(user.thisClass().asInternalName() + " needs " + problem);
                }
            }
        }

        // Then
        assertEquals("", String.join("\n", missing));
    }

    private static boolean isPatched(ClassEntry type) {
        var name = type.asInternalName();
        return !name.startsWith(UNPATCHED) && PATCHED.stream().anyMatch(name::startsWith);
    }

    private boolean resolves(MemberRefEntry member) {
        return resolves(member.owner().asInternalName(), member);
    }

    private boolean resolves(String owner, MemberRefEntry member) {
        var type = classes.computeIfAbsent(owner, LinkageTest::ofTheJdk);
        boolean declared = member instanceof FieldRefEntry
                ? type.fields().stream()
                        .anyMatch(field -> field.fieldName().equals(member.name())
                                && field.fieldType().equals(member.type()))
                : type.methods().stream()
                        .anyMatch(method -> method.methodName().equals(member.name())
                                && method.methodType().equals(member.type()));
        return declared
                || Stream.concat(type.superclass().stream(), type.interfaces().stream())
                        .anyMatch(parent -> resolves(parent.asInternalName(), member));
    }

    private static ClassModel ofTheJdk(String name) {
        try (var in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
            if (in == null) {
                throw new IllegalStateException("no class " + name);
            }
            return parse(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read(Path entry) throws IOException {
        if (Files.isDirectory(entry)) {
            try (var files = Files.walk(entry)) {
                for (var file :
                        files.filter(file -> file.toString().endsWith(".class")).toList()) {
                    try (var in = Files.newInputStream(file)) {
                        add(parse(in));
                    }
                }
            }
        } else if (Files.exists(entry)) {
            try (var jar = new JarFile(entry.toFile())) {
                for (var file : jar.stream().filter(LinkageTest::isOfInterest).toList()) {
                    try (var in = jar.getInputStream(file)) {
                        add(parse(in));
                    }
                }
            }
        }
    }

    private static boolean isOfInterest(JarEntry file) {
        var name = file.getName();
        return name.endsWith(".class") && name.startsWith("org/apache/") && !name.startsWith(UNPATCHED);
    }

    private void add(ClassModel type) {
        classes.putIfAbsent(type.thisClass().asInternalName(), type);
    }

    private static ClassModel parse(InputStream in) throws IOException {
        return ClassFile.of().parse(in.readAllBytes());
    }
}
