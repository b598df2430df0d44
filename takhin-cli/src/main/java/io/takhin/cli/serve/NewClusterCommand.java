package io.takhin.cli.serve;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.security.SecretOutput;
import io.takhin.daemon.app.certificate.ClusterKey;
import java.io.IOException;

/** {@code security new-cluster}. */
public final class NewClusterCommand implements Command {

    @Override
    public Description description() {
        return Description.of("security new-cluster", "create the key of a new cluster")
                .details("Prints the cluster's id, its certificate authority and the CA's private key. Does not"
                        + " connect to any node. Copy the file to each initial voter and start it with"
                        + " --cluster-key-file. Delete it when the cluster has a leader.")
                .example("takhin security new-cluster > cluster.pem", "a key that only you can read")
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        SecretOutput.protect(invocation);
        invocation.console().print(ClusterKey.create().text());
    }
}
