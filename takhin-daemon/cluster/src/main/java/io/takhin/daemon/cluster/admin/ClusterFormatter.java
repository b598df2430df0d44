package io.takhin.daemon.cluster.admin;

import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a new cluster its id, its data groups, its topic defaults and its first feature level. Thread-safe. */
public record ClusterFormatter(
        RaftOptions options, RaftGroups groups, MetadataClient metadata, FeatureLevels levels, TopicConfigRules rules) {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormatter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Assigns the cluster id; changes nothing if the cluster has one. Blocks until it is decided. */
    public void format(BooleanSupplier closed) {
        if (isNew(groups.image())) {
            levels.forming();
        }
        try {
            metadata.command(command(), TIMEOUT);
            levels.raiseFirst();
        } catch (TakhinException e) {
            if (!closed.getAsBoolean()) {
                LOG.atWarn().setCause(e).log("The cluster was not formatted");
            }
        }
    }

    /**
     * Whether the cluster's first feature level is undecided. The cluster id does not show that, because a former
     * leader may have failed after it assigned the id.
     */
    private static boolean isNew(MetadataImage image) {
        return image.featureLevel() == FeatureLevel.UNSET;
    }

    /** Repeats the command of {@link #format} if it failed and this node is still the leader. */
    public void formatAgain() {
        if (groups.metadata().leads() && metadata.control().placed().isEmpty()) {
            metadata.propose(command());
        }
    }

    /**
     * The command that formats the cluster. It has an effect only on an unformatted cluster, to which no node can have
     * been added, so the current voters are the initial ones.
     */
    private MetadataCommand command() {
        return new MetadataCommand.FormatCluster(
                options.clusterId(), options.dataGroups(), metadata.voters(), rules.foundingConfigs());
    }
}
