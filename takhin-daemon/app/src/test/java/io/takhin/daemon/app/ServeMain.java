package io.takhin.daemon.app;

import io.takhin.common.error.TakhinException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;

/** Replaces the command line around {@link Serve}: flags in pairs, exit codes, and a halt. */
public final class ServeMain {

    /** The flags with which {@code takhin serve} behaves as this class does. */
    public static final List<String> IMPLIED_FLAGS = List.of("--dev", "--output=json");

    private ServeMain() {}

    public static void main(String[] args) {
        var flags = new HashMap<String, String>();
        for (int i = 0; i < args.length; i += 2) {
            flags.put(args[i], args[i + 1]);
        }
        var config = flags.remove("--config");
        int code;
        try {
            code = Serve.run(
                    new ServeOptions(config == null ? null : Path.of(config), true, flags, System.getenv(), true),
                    System.out,
                    System.err);
        } catch (TakhinException e) {
            System.err.println("error: " + e.error().message());
            code = e.error().code().exitCode();
        }
        Runtime.getRuntime().halt(code);
    }
}
