package io.takhin.daemon.cluster.topic;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.whenDone;

import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.group.RaftGroupClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ProducerIdBlock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Proposes commands to the metadata group from any node; {@link TopicChanges} adds what topics need. A lost answer is
 * an unknown outcome. Thread-safe; does not block.
 */
public record MetadataChanges(RaftGroups groups) {

    /** Proposes a command that concerns no topic, or only checks it in a dry run. */
    public <T> CompletableFuture<Outcome<T>> ofCluster(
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
