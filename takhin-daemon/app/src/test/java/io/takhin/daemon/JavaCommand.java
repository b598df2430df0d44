package io.takhin.daemon;

import io.takhin.daemon.app.ServeMain;
import io.takhin.testing.JavaProcess;
import io.takhin.testing.StartCache;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines that run a class of this build in a process of its own. */
public final class JavaCommand {

    /** A few nodes start sooner without a cache. {@code -Dtakhin.startCache=true}, as in CI, makes one at once. */
    private static final StartCache CACHE = new StartCache(
            Boolean.getBoolean("takhin.startCache") ? 0 : 6,
            classPath -> ofNode(classPath, ServeMain.class, "-Xmx384m"));

    private JavaCommand() {}

    /** See {@link JavaProcess#command}. */
    public static List<String> of(Class<?> main, String... options) {
        return of(System.getProperty("java.class.path"), main.getName(), options);
    }

    /** The same for a node of this build, with a short start if a test run has many. */
    public static List<String> ofNode(Class<?> main, String... options) {
        var packaged = JavaProcess.packagedNode(options).filter(_ -> main == ServeMain.class);
        packaged.ifPresent(command -> command.addAll(ServeMain.IMPLIED_FLAGS));
        return packaged.orElseGet(() -> ofNode(CACHE.next(), main, options));
    }

    private static List<String> ofNode(StartCache.ClassPath classPath, Class<?> main, String... options) {
        var all = new ArrayList<>(List.of(JavaProcess.SERVE_OPTIONS));
        all.addAll(classPath.options());
        all.addAll(List.of(options));
        return of(classPath.path(), main.getName(), all.toArray(String[]::new));
    }

    /**
     * The same for a program of a library, with further jars at the end of the class path. It uses the start cache of
     * the nodes, which has the classes of Kafka's protocol and of the logging.
     */
    public static List<String> ofLibrary(Path jars, String main, String... options) {
        var classPath = CACHE.next();
        var all = new ArrayList<>(classPath.options());
        all.addAll(List.of(options));
        return JavaProcess.command(classPath.path() + File.pathSeparator + jars, main, all);
    }

    /** The same for a class of another build, found on this class path. */
    public static List<String> of(String classPath, String main, String... options) {
        return JavaProcess.command(classPath, main, List.of(options));
    }
}
