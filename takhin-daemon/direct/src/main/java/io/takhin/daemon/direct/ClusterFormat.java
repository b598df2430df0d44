package io.takhin.daemon.direct;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataCommand.FormatCluster;
import io.takhin.daemon.core.metadata.MetadataCommand.RaiseFeatureLevel;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.port.IdSource;
import java.io.IOException;
import java.util.List;

/** Creates the metadata of a new cluster, or checks that of an existing one. Used while the backend opens. */
record ClusterFormat(DirectPorts ports) {

    /**
     * Formats the metadata if it is empty.
     *
     * @param clusterId the configured id; empty to keep the existing id or generate one
     * @throws TakhinException if the directory belongs to another cluster, or has partition logs without metadata
     */
    void apply(String clusterId) throws IOException {
        var image = ports.store().image();
        boolean isNew = image.dataGroups() == 0;
        if (isNew && ports.logs().hasLogs()) {
            throw TakhinException.of(
                    ErrorCode.REFUSED,
                    "there are partition logs but no metadata for them; restore the directory meta from a"
                            + " backup, or move the directory logs away to create a new cluster");
        }
        var existing = isNew ? new IdSource().draw().toString() : image.clusterId();
        var configs = ports.rules().foundingConfigs();
        accept(new FormatCluster(clusterId.isEmpty() ? existing : clusterId, 1, List.of(), configs));
        if (image.featureLevel() == FeatureLevel.UNSET) {
            accept(new RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        }
    }

    private void accept(MetadataCommand command) throws IOException {
        switch (MetadataMachine.decide(ports.store().image(), command)) {
            case Decision.Accepted(var events) -> {
                if (!events.isEmpty()) {
                    ports.store().apply(ports.commands().append(List.of(command)), events);
                }
            }
            case Decision.Rejected(var rejection) -> throw TakhinException.of(ErrorCode.CONFLICT, rejection.message());
        }
    }
}
