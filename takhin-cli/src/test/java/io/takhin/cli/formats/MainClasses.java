package io.takhin.cli.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The compiled classes of the program, including those that are not public. */
final class MainClasses {

    private static final Map<String, Path> FILES = files();

    private MainClasses() {}

    private static Map<String, Path> files() {
        var all = new TreeMap<String, Path>();
        for (var module : Clone.modules()) {
            var classes = module.resolve("target/classes");
            if (Clone.ROOT.relativize(module).toString().startsWith("takhin-")) {
                try (var files = Files.walk(classes.resolve("io/takhin"))) {
                    files.filter(file -> file.toString().endsWith(".class"))
                            .forEach(file -> all.put(
                                    classes.relativize(file)
                                            .toString()
                                            .replace(".class", "")
                                            .replace('/', '.'),
                                    file));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        return all;
    }

    /** The only class whose name ends like this. */
    static Class<?> named(String end) {
        var found =
                FILES.keySet().stream().filter(name -> name.endsWith("." + end)).toList();
        assertEquals(1, found.size(), () -> "the classes named " + end + ": " + found);
        return load(found.getFirst());
    }

    /** takhin's classes that some classes name as {@code X.class}, other than to get a logger. */
    static List<Class<?>> literalsIn(Predicate<String> users) {
        return FILES.entrySet().stream()
                .filter(file -> users.test(file.getKey()))
                .flatMap(file -> literals(file.getValue()))
                .filter(FILES::containsKey)
                .distinct()
                .<Class<?>>map(MainClasses::load)
                .toList();
    }

    private static Stream<String> literals(Path file) {
        try {
            return ClassFile.of().parse(file).methods().stream()
                    .flatMap(method -> method.code().stream())
                    .flatMap(code -> code.elementStream().filter(Instruction.class::isInstance))
                    .gather(Gatherers.windowSliding(2))
                    .filter(pair -> !(pair.getLast() instanceof InvokeInstruction call
                            && call.name().equalsString("getLogger")))
                    .flatMap(pair -> pair.getFirst() instanceof ConstantInstruction constant
                                    && constant.constantValue() instanceof ClassDesc type
                            ? Stream.of(type.packageName() + "." + type.displayName())
                            : Stream.empty());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, MainClasses.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }
}
