package io.takhin.cli.serve;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.console.Prompt;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.nio.file.Path;

/**
 * The confirmation of an irreversible change of a cluster: the user types the cluster's id, or passes it as an option.
 */
final class ClusterConfirmation {

    private ClusterConfirmation() {}

    /**
     * Asks for the cluster's id; returns if it is correct.
     *
     * @param consequence the effect of the change, in sentences
     * @throws TakhinException with REFUSED otherwise
     */
    static void require(Invocation invocation, String consequence, String clusterId, Path directory)
            throws InterruptedException {
        var given = invocation.globals().confirmCluster();
        if (given.isEmpty()) {
            new Prompt(invocation.console())
                    .confirmTyped(
                            consequence + " Type the cluster's id, " + clusterId + ", to continue:",
                            clusterId,
                            "--confirm-cluster " + clusterId);
        } else if (!given.get().equals(clusterId)) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "not confirmed: the cluster's id is " + clusterId + ", not " + given.get())
                    .withHint("see: takhin recover inspect " + directory);
        }
    }
}
