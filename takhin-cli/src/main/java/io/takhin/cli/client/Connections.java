package io.takhin.cli.client;

import io.takhin.cli.command.Globals;
import io.takhin.cli.user.SavedLogin;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.client.Login;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates admin clients from the global options: address, login and TLS settings. */
public final class Connections {

    /** The admin socket of a daemon that was installed as a package. */
    private static final Path SOCKET = Path.of("/run/takhin/admin.sock");

    private Connections() {}

    /** Creates a client of the cluster selected by the global options. */
    public static AdminClient open(Globals globals) {
        return new HttpAdminClient(endpoints(globals), Logins.of(globals).login());
    }

    /** Creates a client of the selected cluster with this login instead of the stored one. */
    public static AdminClient open(Globals globals, SavedLogin login) {
        return new HttpAdminClient(endpoints(globals), login(login));
    }

    /**
     * The addresses to connect to. By default the UNIX socket of this machine comes first, because it needs no login.
     */
    public static List<Endpoint> endpoints(Globals globals) {
        var named = globals.bootstrap().stream().map(Endpoint::parse).toList();
        if (!globals.target().resolve().bootstrapOrigin().equals("default") || !Files.isWritable(SOCKET)) {
            return named;
        }
        var all = new ArrayList<>(List.of(new Endpoint(SOCKET.toString(), 0)));
        all.addAll(named);
        return all;
    }

    static Login login(SavedLogin saved) {
        return Credentials.of(saved).login();
    }
}
