package io.takhin.cli.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs the commands of guides in order, on four servers with the configuration that packages install. Each server is a
 * network namespace, and {@code ssh} runs commands there. {@code takhin.tar.gz} has the layout of the real one, with a
 * script for this build as its program.
 */
final class PageCommands {

    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    /** Each server has the directories of a package in one of its own. */
    private static final String SERVERS = Hosts.PREAMBLE + """
        for id in 1 2 3 4; do
          host db$id 10.80.0.1$id
          mkdir db$id/{etc,run}
          echo "10.80.0.1$id db$id" >>hosts
        done
        mount --bind hosts /etc/hosts
        mkdir -p backup takhin-0/{bin,share}
        cp takhin takhin-0/bin
        cp -R systemd/ takhin-0/share
        tar -czf takhin.tar.gz takhin-0
        export JAVA_TOOL_OPTIONS="-Djdk.net.hosts.file=$PWD/hosts"
        ssh() { # SERVER COMMAND..., or -fNL PORTS SERVER for a tunnel to its admin port
          if [ $1 = -fNL ]; then
            export TAKHIN_BOOTSTRAP=unix:$PWD/$3/run/admin.sock
            return
          fi
          local server=$PWD/$1 command="${*:2}"
          command=${command//\\/etc\\/default\\/takhin/$server\\/default}
          command=${command//\\/var\\/lib\\/takhin/$server\\/data}
          command=${command//\\/etc\\/takhin/$server\\/etc}
          command=${command//\\/srv\\/backup/$server\\/..\\/backup}
          command=${command//\\/opt\\/takhin/$server\\/opt}
          command=${command//\\/usr\\/bin\\/takhin/$server\\/takhin}
          command=${command//\\/etc\\/systemd\\/system/$server}
          command=${command// -o takhin/}
          on $1 env HOME=$server SERVER=$server TAKHIN_BOOTSTRAP=unix:$server/run/admin.sock bash -c "$command"
        }
        # For the commands that takhin cluster restart runs.
        { echo '#!/bin/bash'; declare -f on ssh; echo 'ssh "$@"'; } >ssh
        chmod +x ssh
        """;

    private static final String SUDO = "[ \"$1\" != -u ] || shift 2\nexec \"$@\"";

    /** The package's directories are those of the server. */
    private static final String TEE =
            "sed \"s:/etc/takhin:$SERVER/etc:; s:/srv/backup:$SERVER/../backup:\" | /usr/bin/tee \"$@\"";

    private static final String SYSTEMCTL = """
        [ $1 != daemon-reload ] || exit 0
        if [ -e $SERVER/pid ]; then
          kill $(<$SERVER/pid) 2>/dev/null || true
          while [[ $(sed -n 's/^State:\\t\\(.\\).*/\\1/p' /proc/$(<$SERVER/pid)/status 2>/dev/null) == [^Z] ]]; do
            read -rt 0.1 <> <(:) || true
          done
        fi
        [ $1 != stop ] || exit 0
        set -a
        [ ! -e $SERVER/default ] || . $SERVER/default
        sed "s:/var/lib/takhin:$SERVER/data:; s:/run/takhin:$SERVER/run:" $SERVER/etc/takhin.yaml >$SERVER/takhin.yaml
        setsid takhin serve --config $SERVER/takhin.yaml </dev/null >>$SERVER/log 2>&1 &
        echo $! >$SERVER/pid
        """;

    private PageCommands() {}

    /** The commands of these guides, which are their blocks marked {@code sh}. */
    static String of(String... guides) throws IOException {
        var commands = new StringBuilder();
        for (var guide : guides) {
            BLOCK.matcher(Files.readString(Path.of("..", "docs", "guides", guide)))
                    .results()
                    .forEach(block -> commands.append(block.group(1)));
        }
        return commands.toString();
    }

    /** Runs commands in an empty directory. Returns the output; fails if a command does. */
    static String run(String commands, Path directory, String... programs) throws IOException, InterruptedException {
        for (var program : programs) {
            assumeTrue(Tool.isThere(program), program + " is not installed");
        }
        assumeTrue(Tool.isThere("unshare") && Tool.isThere("ip"), "unshare or ip is not installed");
        assumeTrue(new Tool("unshare", "-nm", "true").run("").code() == 0, "a network namespace needs root");
        Hosts.program(directory, "takhin", "exec '" + String.join("' '", ProgramCommand.of(List.of())) + "' \"$@\"");
        Hosts.program(directory, "sudo", SUDO);
        Hosts.program(directory, "tee", TEE);
        Hosts.program(directory, "systemctl", SYSTEMCTL);
        // As the package's scripts do.
        Hosts.program(
                directory,
                "apt-get",
                "[ -e $SERVER/etc/takhin.yaml ] || install -D /dev/null $SERVER/data/may-found\n"
                        + "cp -n systemd/takhin.yaml $SERVER/etc\nexec systemctl restart takhin");
        Hosts.program(directory, "useradd", "");
        Files.createSymbolicLink(
                directory.resolve("systemd"),
                Deployment.PACKAGING.resolve("systemd").toAbsolutePath());
        var script = Files.writeString(directory.resolve("page.sh"), SERVERS + commands);
        var result = new Tool("unshare", "-nm", "bash", "-c", "cd '" + directory + "' && exec bash " + script)
                .home(directory)
                .deadline(9, TimeUnit.MINUTES)
                .run("");
        System.out.println(result.out());
        assertEquals(0, result.code(), () -> result.out() + result.err());
        return result.out();
    }
}
