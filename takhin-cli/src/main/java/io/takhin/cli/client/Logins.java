package io.takhin.cli.client;

import io.takhin.cli.command.Globals;
import io.takhin.cli.user.ContextLogin;
import io.takhin.cli.user.LoginFiles;
import io.takhin.cli.user.SavedLogin;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterId;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the stored login of the cluster that a command uses, however its addresses are written. A node is asked for its
 * cluster's id, without a token, unless the address is known and TLS verifies that it still leads to that cluster. A
 * token is never sent unencrypted to another machine.
 */
public final class Logins {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private Logins() {}

    /**
     * The token and the CA that commands use. Each is taken from the first source that has it: TAKHIN_TOKEN_FILE or
     * TAKHIN_CA_FILE, the context, the stored login.
     *
     * @throws TakhinException with USAGE if the CA's file can't be read
     */
    public static Credentials of(Globals globals) {
        var env = globals.target().directories().env();
        var context = globals.target().resolve().context();
        var login = context == null ? ContextLogin.NONE : context.login();
        var tokenFile = env.getOrDefault("TAKHIN_TOKEN_FILE", "");
        var tokens = !tokenFile.isEmpty()
                ? TokenSources.ofFile(tokenFile)
                : login.hasToken() ? TokenSources.of(login) : null;
        var caVariable = env.getOrDefault("TAKHIN_CA_FILE", "");
        var caFile = caVariable.isEmpty() && !login.settings().isEmpty() ? login.get(ContextLogin.Key.CA) : caVariable;
        var stored = Credentials.of(
                tokens != null && !caFile.isEmpty()
                        ? SavedLogin.NONE
                        : stored(globals).map(LoginFiles.Entry::login).orElse(SavedLogin.NONE));
        return new Credentials(
                tokens == null ? stored.tokens() : tokens, caFile.isEmpty() ? stored.ca() : TokenSources.text(caFile));
    }

    /** The stored login of the selected cluster; empty if there is none. */
    public static Optional<LoginFiles.Entry> stored(Globals globals) {
        var files = new LoginFiles(globals.target().directories());
        var all = files.read();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        var endpoints = Connections.endpoints(globals);
        var addresses = endpoints.stream().map(Endpoint::toString).toList();
        // A local address can lead to different clusters over time, such as a trial cluster or the end of a tunnel.
        boolean local = endpoints.stream().allMatch(Logins::isOnThisMachine);
        var usable = all.stream()
                .filter(entry -> local || !entry.login().ca().isEmpty())
                .toList();
        var known = usable.stream()
                .filter(entry -> !Collections.disjoint(entry.addresses(), addresses))
                .findFirst();
        if (usable.isEmpty() || (known.isPresent() && !local)) {
            return known;
        }
        var id = clusterId(endpoints, local ? List.of("") : cas(usable), globals);
        if (id.isEmpty()) {
            return known;
        }
        var found =
                usable.stream().filter(entry -> entry.clusterId().equals(id)).findFirst();
        if (found.isPresent() && !found.equals(known)) {
            remember(files, found.get(), addresses);
        }
        return found;
    }

    private static List<String> cas(List<LoginFiles.Entry> logins) {
        return logins.stream().map(entry -> entry.login().ca()).distinct().toList();
    }

    /**
     * The id of the cluster at the endpoints; empty if it does not reply.
     *
     * @param cas the CAs to try in turn; an empty one stands for a plain connection
     */
    private static String clusterId(List<Endpoint> endpoints, List<String> cas, Globals globals) {
        var timeout = Collections.min(List.of(TIMEOUT, globals.timeoutOrDefault()));
        for (var ca : cas) {
            try (var client = new HttpAdminClient(endpoints, Connections.login(new SavedLogin("", ca)))) {
                return client.call(AdminMethods.CLUSTER_ID, new ClusterId.Request(), timeout)
                        .clusterId();
            } catch (TakhinException e) {
                // The handshake fails with the CAs of other clusters. The command itself reports other problems.
                if (e.error().code() != ErrorCode.UNREACHABLE) {
                    break;
                }
            }
        }
        return "";
    }

    private static void remember(LoginFiles files, LoginFiles.Entry entry, List<String> addresses) {
        try {
            files.write(entry.at(Stream.concat(entry.addresses().stream(), addresses.stream())
                    .distinct()
                    .toList()));
        } catch (TakhinException _) {
            // The home directory may be read-only. The next command asks again.
        }
    }

    /** Whether a connection to an endpoint stays on this machine; false if its host is unknown. */
    public static boolean isOnThisMachine(Endpoint endpoint) {
        try {
            return endpoint.isLocal()
                    || Stream.of(InetAddress.getAllByName(endpoint.host())).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
