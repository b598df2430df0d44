package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** {@code security status}. */
public record SecurityStatusCommand(Clients clients) implements Command {

    private static final View<SecurityStatus> VIEW = View.of(
            status -> List.of(Values.name(status.authorization())),
            (status, wide) -> List.of(new Block.Fields(List.of(
                    new Block.Field("authorization", Values.name(status.authorization())),
                    new Block.Field(
                            "superusers",
                            status.superusers().isEmpty() ? "none" : String.join(", ", status.superusers())),
                    new Block.Field("users", Integer.toString(status.users())),
                    new Block.Field("ACLs", Integer.toString(status.acls())),
                    new Block.Field("TLS between nodes", Values.name(status.nodeTls())),
                    new Block.Field("certificate authority", Objects.requireNonNullElse(status.caHash(), "none")),
                    new Block.Field(
                            "certificate expires",
                            Objects.requireNonNullElse(status.certificateExpiresAt(), "none"))))));

    @Override
    public Description description() {
        return Description.of("security status", "show the cluster's security settings")
                .exits(ExitCode.NO_LEADER)
                .example("takhin security status", "whether permissions are enforced, and the number of users")
                .output(SecurityStatus.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(VIEW, clients.call(invocation, SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request()));
    }
}
