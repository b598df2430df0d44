package io.takhin.cli.fake;

import io.takhin.testing.JavaProcess;
import io.takhin.testing.StartCache;
import java.util.ArrayList;
import java.util.List;

/** The program of this build in a separate process. */
public final class ProgramCommand {

    private static final String HEAP = "-Xmx384m";

    /** Most tests start several nodes by one command. */
    private static final StartCache CACHE = new StartCache(0, classPath -> of(classPath, List.of("serve")));

    private ProgramCommand() {}

    /** Java with few resources, and the program with these words. */
    public static List<String> of(List<String> words) {
        var packaged = JavaProcess.packagedNode(HEAP).filter(_ -> words.indexOf("serve") == 0);
        packaged.ifPresent(command -> command.addAll(words.subList(1, words.size())));
        return packaged.orElseGet(() -> of(CACHE.next(), words));
    }

    /** The same without the start cache, so that the caller does not wait while the cache is being made. */
    public static List<String> withoutCache(List<String> words) {
        return of(new StartCache.ClassPath(System.getProperty("java.class.path"), List.of()), words);
    }

    private static List<String> of(StartCache.ClassPath classPath, List<String> words) {
        var all = new ArrayList<>(classPath.options());
        all.addFirst(HEAP);
        if (words.indexOf("serve") == 0) {
            all.addFirst(JavaProcess.SERVE_OPTIONS);
        }
        var command = JavaProcess.command(classPath.path(), "io.takhin.cli.Main", all);
        command.addAll(words);
        return command;
    }
}
