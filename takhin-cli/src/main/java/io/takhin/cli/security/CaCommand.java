package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.io.IOException;
import java.util.List;

/** {@code security ca}. */
public record CaCommand(Clients clients) implements Command {

    @Doc("The cluster's certificate authority.")
    public record Result(
            @Doc("Its certificate, in PEM.") String certificate,
            @Doc("SHA-256 of the certificate, hexadecimal.") String hash) {}

    private static final View<Result> VIEW = View.of(
            ca -> List.of(ca.hash()),
            (ca, _) -> ca.certificate().lines().<Block>map(Block.Line::new).toList());

    @Override
    public Description description() {
        return Description.of("security ca", "print the certificate of the cluster's CA")
                .details("Kafka clients and takhin login --ca trust the nodes by this certificate. It is public.")
                .exits(ExitCode.NOT_FOUND, ExitCode.NO_LEADER)
                .example("takhin security ca > ca.pem", "the truststore of a Kafka client, of the type PEM")
                .output(Result.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var status = clients.call(invocation, SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request());
        if (status.ca() == null || status.caHash() == null) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "the cluster has no certificate authority")
                    .withHint("create one with: takhin security enable --until certificates");
        }
        invocation.print(VIEW, new Result(status.ca(), status.caHash()));
    }
}
