package io.takhin.daemon.cluster.topic;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.whenDone;

import io.takhin.common.security.ConfigRequester;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.group.RaftGroupClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.MirrorChange;
import io.takhin.daemon.core.metadata.RequestedMove;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.security.SecurityChange;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.ProducerIdBlock;
import io.takhin.daemon.port.SaltSecret;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Proposes commands to the metadata group from any node; {@link TopicChanges} adds what topics need. A lost answer is
 * an unknown outcome. Thread-safe; does not block.
 */
public record MetadataChanges(RaftGroups groups) {

    public CompletableFuture<Outcome<ClusterControl>> alterNode(String node, ConfigChange change, ChangeOptions how) {
        return ofCluster(
                new MetadataCommand.AlterNodeConfigs(node, change.set(), change.remove()), MetadataImage::control, how);
    }

    public CompletableFuture<Outcome<ClusterControl>> alterConsumerGroupConfigs(
            String group, ConfigChange change, List<ConfigRequester> requesters, ChangeOptions how) {
        var alter = new MetadataCommand.AlterConsumerGroupConfigs(group, change.set(), change.remove(), requesters);
        return ofCluster(alter, MetadataImage::control, how);
    }

    public CompletableFuture<Outcome<ClusterControl>> registerBackupWriter(
            String writer, List<String> forgotten, ChangeOptions how) {
        return ofCluster(new MetadataCommand.RegisterBackupWriter(writer, forgotten), MetadataImage::control, how);
    }

    public CompletableFuture<Outcome<ClusterControl>> acknowledgeRecovery(ChangeOptions how) {
        return ofCluster(new MetadataCommand.AcknowledgeRecovery(), MetadataImage::control, how);
    }

    public CompletableFuture<Outcome<ClusterControl>> reassign(List<RequestedMove> moves, ChangeOptions how) {
        return ofCluster(new MetadataCommand.RequestMoves(moves), MetadataImage::control, how);
    }

    CompletableFuture<Outcome<TopicState>> setReplicationFactor(
            TopicState topic, int factor, int replicas, ChangeOptions how) {
        return ofCluster(
                new MetadataCommand.SetReplicationFactor(topic.id(), factor, replicas),
                after -> after.topic(topic.id()).orElse(topic),
                how);
    }

    public CompletableFuture<Outcome<SecurityState>> changeSecurity(SecurityChange change, ChangeOptions how) {
        return ofCluster(new MetadataCommand.ChangeSecurity(change, SaltSecret.draw()), MetadataImage::security, how);
    }

    public CompletableFuture<Outcome<Boolean>> changeMirror(MirrorChange change, ChangeOptions how) {
        return ofCluster(new MetadataCommand.ChangeMirror(change), _ -> true, how);
    }

    /** Proposes a command that concerns no topic, or only checks it in a dry run. */
    private <T> CompletableFuture<Outcome<T>> ofCluster(
            MetadataCommand command, Function<MetadataImage, T> result, ChangeOptions how) {
        if (how.dryRun()) {
            return CompletableFuture.completedFuture(dryRun(command).map(result));
        }
        return within(
                how.timeout(),
                command(command, how, RaftGroupClient.UNKNOWN)
                        .thenApply(outcome -> outcome.map(_ -> result.apply(groups.image()))));
    }

    public CompletableFuture<Outcome<ProducerIdBlock>> allocate(int count) {
        var allocation = new MetadataCommand.AllocateProducerIds(count);
        return within(
                ChangeOptions.DEFAULT.timeout(),
                command(allocation, ChangeOptions.DEFAULT, RaftGroupClient.UNKNOWN)
                        .thenApply(outcome -> outcome.map(reply -> new ProducerIdBlock(reply.value(), count))));
    }

    /** The metadata, including everything that was committed before the call. */
    public CompletableFuture<Outcome<MetadataImage>> refresh(Duration timeout) {
        return groups.metadata().client().barrier(timeout).thenApply(ready -> ready.map(_ -> groups.image()));
    }

    /** The metadata as it would be after a command. */
    Outcome<MetadataImage> dryRun(MetadataCommand command) {
        var image = groups.image();
        return switch (MetadataMachine.decide(image, command)) {
            case Decision.Accepted(var events) -> Outcome.done(image.with(events));
            case Decision.Rejected(var rejection) -> new Outcome.Rejected<>(rejection);
        };
    }

    /** Proposes a command; completes when this node has applied it as well. */
    CompletableFuture<Outcome<CommandReply>> command(
            MetadataCommand command, ChangeOptions how, RaftGroupClient.RefusedAgain refusedAgain) {
        return groups.metadata()
                .client()
                .command(MetadataGroup.toBytes(command), how, refusedAgain)
                .thenCompose(whenDone(reply -> applied(reply).thenApply(_ -> Outcome.done(reply))));
    }

    /** Completes when this node has applied the entry of a reply. */
    CompletableFuture<Void> applied(CommandReply reply) {
        return groups.metadata().states().appliedIndex().reached(reply.index());
    }

    <T> CompletableFuture<Outcome<T>> within(Duration timeout, CompletableFuture<Outcome<T>> answer) {
        return groups.time()
                .completeOnTimeout(
                        answer, new Outcome.Unknown<>("no answer within " + timeout.toMillis() + " ms"), timeout);
    }
}
