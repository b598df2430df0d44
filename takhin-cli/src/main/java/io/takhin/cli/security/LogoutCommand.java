package io.takhin.cli.security;

import io.takhin.cli.client.Connections;
import io.takhin.cli.client.Logins;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Globals;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.View;
import io.takhin.cli.user.LoginFiles;
import io.takhin.cli.user.SavedLogin;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.ChangeReport;
import io.takhin.common.admin.cluster.ClusterId;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.TokenRevoke;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code logout}. */
public final class LogoutCommand implements Command {

    @Doc("The result of a logout.")
    public record Done(
            @Doc("The user who was logged in; absent if there was no login.") @Nullable
            String user) implements ChangeReport {

        @Override
        public boolean changed() {
            return user != null;
        }
    }

    private static final View<Done> VIEW = View.line(
            done -> Objects.requireNonNullElse(done.user(), ""),
            done -> done.user() == null ? "unchanged: not logged in to this cluster" : "logged out " + done.user());

    @Override
    public Description description() {
        return Description.of("logout", "log out of a cluster")
                .details("Revokes the token of takhin login, and deletes it and the trusted CA from this machine. If"
                        + " the cluster can't revoke it, the login is deleted nevertheless, and the exit code is"
                        + " not 0.")
                .exits(ExitCode.NO_LEADER)
                .example("takhin logout --context prod", "revoke the login of one cluster")
                .output(Done.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var globals = invocation.globals();
        var stored = Logins.stored(globals);
        if (stored.isPresent()) {
            new LoginFiles(globals.target().directories()).delete(stored.get());
            revoke(globals, stored.get());
        } else {
            requireNoLogin(globals);
        }
        invocation.print(VIEW, new Done(stored.map(LoginFiles.Entry::user).orElse(null)));
    }

    /**
     * Throws if a login for this cluster is stored under other addresses. Finding that out requires asking the cluster
     * for its id.
     */
    private static void requireNoLogin(Globals globals) {
        var logins = new LoginFiles(globals.target().directories()).read();
        if (logins.isEmpty()) {
            return;
        }
        var hint = "log out with the address of the login";
        String id;
        try (var client = Connections.open(globals, SavedLogin.NONE)) {
            id = client.call(AdminMethods.CLUSTER_ID, new ClusterId.Request(), globals.timeoutOrDefault())
                    .clusterId();
        } catch (TakhinException e) {
            throw TakhinException.of(
                            e.error().code(),
                            "no login is stored for this address, and the cluster can't be identified: "
                                    + e.error().message(),
                            e)
                    .withHint(hint);
        }
        if (logins.stream().anyMatch(login -> login.clusterId().equals(id))) {
            throw TakhinException.of(ErrorCode.USAGE, "the login of this cluster is stored for another address")
                    .withHint(hint);
        }
    }

    private static void revoke(Globals globals, LoginFiles.Entry entry) {
        try {
            revoke(globals, entry.tokenId(), entry.login());
        } catch (TakhinException e) {
            throw new TakhinException(
                    new AdminError(
                            e.error().code(),
                            "the login was deleted from this machine, but its token may be valid until it expires: "
                                    + e.error().message(),
                            false,
                            Applied.YES,
                            "revoke it with: takhin token revoke " + entry.tokenId()),
                    e);
        }
    }

    /** Revokes the token of a login with that token itself, which needs no permission. */
    static void revoke(Globals globals, String tokenId, SavedLogin login) {
        try (var client = Connections.open(globals, login)) {
            var _ = client.call(
                    SecurityMethods.TOKEN_REVOKE, new TokenRevoke.Request(tokenId, false), globals.timeoutOrDefault());
        } catch (TakhinException e) {
            // A token that has expired or was revoked needs nothing more.
            if (e.error().code() != ErrorCode.UNAUTHENTICATED) {
                throw e;
            }
        }
    }
}
