package io.takhin.cli.fake;

import io.takhin.testing.JavaProcess;
import io.takhin.testing.StartCache;
import java.util.ArrayList;
import java.util.List;

/** The program of this build in a separate process. */
public final class ProgramCommand {

    /** Most tests start several nodes by one command. */
    private static final StartCache CACHE =
            new StartCache(0, (classPath, option) -> of(classPath, List.of(option), List.of("serve")));

    private ProgramCommand() {}

    /** Java with few resources, and the program with these words. */
    public static List<String> of(List<String> words) {
        var classPath = CACHE.next();
        return of(classPath.path(), classPath.options(), words);
    }

    private static List<String> of(String classPath, List<String> options, List<String> words) {
        var all = new ArrayList<>(options);
        all.addFirst("-Xmx384m");
        var command = JavaProcess.command(classPath, "io.takhin.cli.Main", all);
        command.addAll(words);
        return command;
    }
}
