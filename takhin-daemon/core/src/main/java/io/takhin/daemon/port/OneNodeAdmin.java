package io.takhin.daemon.port;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.NodeRelease;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.member.NodeMakeVoter;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Administration of a standalone node: its cluster can be described, but has no members to change. */
public record OneNodeAdmin(
        Supplier<ClusterView> cluster,
        IntSupplier featureLevel,
        Raise raise,
        Function<Duration, ClusterVerify.Reply> verification)
        implements ClusterAdmin {

    private static final String CONVERT =
            "convert the node to a cluster of one: stop it, run takhin init --convert with its --config or"
                    + " --data-dir, and start it";

    /** Raises the feature level. */
    @FunctionalInterface
    public interface Raise {
        /** Raises the level; returns the new one. */
        CompletableFuture<Outcome<Integer>> to(int level, Duration timeout);
    }

    @Override
    public LeaderShow.Reply leaders() {
        var leader = cluster.get().controllerId();
        return new LeaderShow.Reply(leader.isPresent() ? String.valueOf(leader.getAsInt()) : null, List.of());
    }

    @Override
    public NodeList.Reply members() {
        var members = cluster.get().nodes().stream()
                .map(node -> new NodeList.Node(
                        String.valueOf(node.id()),
                        NodeList.Role.VOTER,
                        node.alive(),
                        0,
                        0,
                        0,
                        false,
                        node.version(),
                        node.featureLevel(),
                        node.raft(),
                        node.kafka(),
                        node.admin(),
                        node.rack().isEmpty() ? null : node.rack(),
                        node.listeners(),
                        0,
                        -1,
                        null,
                        null,
                        null))
                .toList();
        return new NodeList.Reply(leaders().leader(), 1, 0, members, null);
    }

    @Override
    public LeaderTransfer.Reply transfer(LeaderTransfer.Request request, Duration timeout) {
        throw refused();
    }

    @Override
    public MembershipReply add(NodeAdd.Request request, Duration timeout) {
        throw refused();
    }

    @Override
    public MembershipReply promote(NodeMakeVoter.Request request, Duration timeout) {
        throw refused();
    }

    @Override
    public MembershipReply remove(NodeRemove.Request request, Duration timeout) {
        throw refused();
    }

    @Override
    public MembershipReply setVoters(NodeSetVoters.Request request, Duration timeout) {
        throw refused();
    }

    @Override
    public NodeDrain.Reply drain(NodeDrain.Request request, Duration timeout) {
        throw refused();
    }

    @Override
    public ClusterVerify.Reply verify(Duration timeout) {
        return verification.apply(timeout);
    }

    @Override
    public ClusterUpgrade.Reply upgrade(ClusterUpgrade.Request request, Duration timeout) {
        int before = featureLevel.getAsInt();
        var nodes = cluster.get().nodes().stream()
                .map(node -> new NodeRelease(String.valueOf(node.id()), node.version(), node.featureLevel()))
                .toList();
        if (!request.dryRun() && before < FeatureLevel.NEWEST) {
            raise(timeout);
        }
        return new ClusterUpgrade.Reply(request.dryRun(), before, Math.max(before, FeatureLevel.NEWEST), nodes);
    }

    @Override
    public ClusterBalance.Reply balance(ClusterBalance.Request request, Duration timeout) {
        throw refused();
    }

    @Override
    public ClusterRecover.Reply recover(ClusterRecover.Request request, Duration timeout) {
        throw noRecovery();
    }

    @Override
    public ClusterRecoverPartition.Reply salvage(ClusterRecoverPartition.Request request, Duration timeout) {
        throw noRecovery();
    }

    private void raise(Duration timeout) {
        var unknown = new Outcome.Unknown<Integer>("no answer before the deadline");
        var outcome = raise.to(FeatureLevel.NEWEST, timeout)
                .completeOnTimeout(unknown, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        switch (outcome) {
            case Outcome.Done<Integer> done -> {
                // The change is durable.
            }
            case Outcome.Rejected<Integer>(var rejection) ->
                throw TakhinException.of(ErrorCode.REFUSED, rejection.message());
            case Outcome.Unknown<Integer>(var message) ->
                throw new TakhinException(new AdminError(
                        ErrorCode.DEADLINE, message, true, Applied.UNKNOWN, "run it again: repeating it is safe"));
        }
    }

    @Override
    public SnapshotCreate.Reply snapshot(SnapshotCreate.Request request, Duration timeout) {
        throw TakhinException.of(ErrorCode.REFUSED, "this node runs standalone: it has no Raft log to purge")
                .withHint("make a backup with: takhin backup create DESTINATION");
    }

    private static TakhinException noRecovery() {
        return TakhinException.of(ErrorCode.REFUSED, "this node runs standalone: only a cluster can be recovered")
                .withHint(CONVERT);
    }

    private static TakhinException refused() {
        return TakhinException.of(ErrorCode.REFUSED, "this node runs standalone: it has no other members")
                .withHint(CONVERT);
    }
}
