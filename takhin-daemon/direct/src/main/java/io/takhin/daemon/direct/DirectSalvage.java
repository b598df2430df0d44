package io.takhin.daemon.direct;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.SalvageRequest;
import java.io.IOException;
import java.util.List;

/**
 * Salvages a damaged log on an operator's request. It runs on the caller's thread, so that the other partitions of the
 * same {@link AppendWorker} do not wait for it.
 */
record DirectSalvage(DirectPorts ports, ServedPartitions partitions, AppendWorkers workers) {

    ClusterRecoverPartition.Reply run(ClusterRecoverPartition.Request rpcRequest) {
        var request = SalvageRequest.of(rpcRequest, ports.store().image());
        var partition = partitions
                .find(request.partition())
                .orElseThrow(() -> request.failure("its topic was deleted", Applied.NO));
        var applied = Applied.NO;
        try {
            if (partition.log().findDamage().isEmpty()) {
                return request.reply(Change.UNCHANGED, LogLoss.NONE, List.of());
            }
            var loss =
                    ports.logs().salvage(request.topic(), partition.id(), workers.offsets(partition), List.of(), true);
            if (!request.dryRun()) {
                request.requireAccepted(loss);
                applied = Applied.UNKNOWN;
                loss = salvage(request, partition);
            }
            return request.reply(Change.CHANGED, loss, List.of());
        } catch (IOException e) {
            throw request.failure(String.valueOf(e.getMessage()), applied);
        }
    }

    /** The partitions that are known to be damaged, up to the limit of a listing. */
    List<ClusterRecover.Partition> damaged() {
        return ports.store().image().topicsByName().stream()
                .flatMap(topic -> topic.partitions()
                        .filter(id -> partitions
                                .find(id)
                                .flatMap(partition -> partition.log().damage())
                                .isPresent())
                        .map(id -> new ClusterRecover.Partition(topic.name(), id.partition())))
                .limit(ClusterRecover.Partition.LISTED_MAX)
                .toList();
    }

    private LogLoss salvage(SalvageRequest request, DirectPartition partition) throws IOException {
        if (!partition.beginSalvage()) {
            throw TakhinException.of(ErrorCode.CONFLICT, "partition " + request.name() + " is being recovered already");
        }
        LogLoss loss;
        try {
            workers.quiesce();
            // If the salvage fails, the log continues from its stored manifest.
            var _ = ports.logs().flush(List.of(partition.id()));
            loss = ports.logs()
                    .salvage(
                            request.topic(),
                            partition.id(),
                            workers.offsets(partition),
                            List.of(),
                            false,
                            found -> found.isWithin(request.accepted()));
        } finally {
            partition.endSalvage();
        }
        workers.resumeSuspended();
        var problem = partition.refusal().map(Rejection::message).or(partition.log()::damage);
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        return loss;
    }
}
