package io.takhin.daemon.browser;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A headless Chromium as Debian packages it, with a profile of its own. It reaches nothing but 127.0.0.1. */
public final class Chromium implements AutoCloseable {

    /** Why tests are skipped. */
    public static final String MISSING = "Chromium is not installed: apt-get install chromium";

    private static final Path PROGRAM = Path.of("/usr/bin/chromium");
    private static final int EXIT_TIMEOUT_S = 10;

    private final Process process;
    private final DevTools tools;

    private Chromium(Process process, DevTools tools) {
        this.process = process;
        this.tools = tools;
    }

    public static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    /** Starts it and waits until it accepts commands. Profile and log are written to the directory. */
    public static Chromium start(Path directory) throws IOException {
        Files.createDirectories(directory);
        var process = new ProcessBuilder(
                        PROGRAM.toString(),
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-dev-shm-usage",
                        "--disable-gpu",
                        "--disable-extensions",
                        "--disable-component-update",
                        "--disable-background-networking",
                        "--no-first-run",
                        "--hide-scrollbars",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                        "--user-data-dir=" + directory,
                        "--remote-debugging-port=0",
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("chromium.log").toFile())
                .start();
        try {
            return new Chromium(process, new DevTools(address(directory, process)));
        } catch (IOException e) {
            end(process);
            throw e;
        }
    }

    /** Chromium writes the port and the path of its socket to a file. */
    private static URI address(Path directory, Process process) throws IOException {
        var file = directory.resolve("DevToolsActivePort");
        long deadline = System.nanoTime() + DevTools.AWAIT_TIMEOUT.toNanos();
        while (process.isAlive() && System.nanoTime() - deadline < 0) {
            var lines = Files.exists(file) ? Files.readAllLines(file) : List.<String>of();
            if (lines.size() > 1) {
                return URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        throw new IOException("Chromium did not start: " + Files.readString(directory.resolve("chromium.log")));
    }

    /** Opens a tab that shares no connections, cookies or storage with others, as if of another user. */
    public Tab open() {
        var user = tools.call("", "Target.createBrowserContext")
                .path("browserContextId")
                .asString();
        var target = tools.call("", "Target.createTarget", "url", "about:blank", "browserContextId", user)
                .path("targetId")
                .asString();
        var session = tools.call("", "Target.attachToTarget", "targetId", target, "flatten", true)
                .path("sessionId")
                .asString();
        return new Tab(tools, session, user);
    }

    private static void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        try {
            var _ = tools.send("", "Browser.close");
            process.waitFor(EXIT_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end(process);
            tools.close();
        }
    }
}
