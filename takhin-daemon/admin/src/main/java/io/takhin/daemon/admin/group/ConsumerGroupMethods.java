package io.takhin.daemon.admin.group;

import io.takhin.common.admin.group.ConsumerGroupDelete;
import io.takhin.common.admin.group.ConsumerGroupDescribe;
import io.takhin.common.admin.group.ConsumerGroupDescription;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.group.ConsumerGroupSummary;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Rejections;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Description;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Member;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Methods group.list, group.describe and group.delete. */
public record ConsumerGroupMethods(ClusterState backend, ConsumerGroupAdmin groups) {

    public ConsumerGroupList.Reply list(ConsumerGroupList.Request request, Call call) {
        var all = call.read(groups.list(call.left()));
        var topic = request.topic();
        return new ConsumerGroupList.Reply((topic == null
                        ? all
                        : new ConsumerGroups(backend, groups).reading(topic, all, call))
                .stream()
                        .map(group -> new ConsumerGroupSummary(
                                group.name(), group.protocol(), group.state(), Integer.toString(group.coordinator())))
                        .toList());
    }

    public ConsumerGroupDescription describe(ConsumerGroupDescribe.Request request, Call call) {
        var found = new ConsumerGroups(backend, groups).describe(request.name(), call);
        var group = found.group();
        return new ConsumerGroupDescription(
                group.name(),
                group.protocol(),
                group.state(),
                Integer.toString(group.coordinator()),
                found.assignor(),
                found.members().stream()
                        .sorted(Comparator.comparing(Member::client).thenComparing(Member::id))
                        .map(ConsumerGroupMethods::member)
                        .toList());
    }

    private static ConsumerGroupDescription.Member member(Member member) {
        return new ConsumerGroupDescription.Member(
                member.id(), member.instance().orElse(null), member.client(), member.host(), assigned(member));
    }

    private static List<ConsumerGroupDescription.Assigned> assigned(Member member) {
        return member.assigned().stream()
                .collect(Collectors.groupingBy(
                        NamedPartition::topic,
                        TreeMap::new,
                        Collectors.mapping(NamedPartition::partition, Collectors.toList())))
                .entrySet()
                .stream()
                .map(topic -> new ConsumerGroupDescription.Assigned(
                        topic.getKey(), topic.getValue().stream().sorted().toList()))
                .toList();
    }

    public ConsumerGroupDelete.Reply delete(ConsumerGroupDelete.Request request, Call call) {
        if (request.names().isEmpty()) {
            throw TakhinException.of(ErrorCode.USAGE, "no group specified");
        }
        if (new HashSet<>(request.names()).size() < request.names().size()) {
            throw TakhinException.of(ErrorCode.USAGE, "a group is specified twice");
        }
        return new ConsumerGroupDelete.Reply(
                request.dryRun(),
                request.names().stream()
                        .map(name -> delete(name, request, call))
                        .toList());
    }

    private ConsumerGroupDelete.Deleted delete(String name, ConsumerGroupDelete.Request request, Call call) {
        var outcome = request.dryRun()
                ? checkEmpty(call.outcome(groups.describe(name, call.left())), name)
                : call.outcome(groups.delete(name, call.left()));
        return switch (outcome) {
            case Outcome.Done<Boolean> _ -> new ConsumerGroupDelete.Deleted(name, Change.DELETED, null);
            case Outcome.Rejected<Boolean>(var rejection) -> {
                boolean ignored = request.ifExists() && rejection.reason() == Reason.UNKNOWN_GROUP;
                yield new ConsumerGroupDelete.Deleted(
                        name, Change.UNCHANGED, ignored ? null : Rejections.error(rejection));
            }
            case Outcome.Unknown<Boolean>(var message) ->
                new ConsumerGroupDelete.Deleted(name, Change.UNCHANGED, Call.unknown(message, Applied.UNKNOWN));
        };
    }

    private static Outcome<Boolean> checkEmpty(Outcome<Description> found, String name) {
        return found instanceof Outcome.Done<Description>(var group)
                        && !group.members().isEmpty()
                ? Outcome.reject(Reason.GROUP_NOT_EMPTY, "group \"" + name + "\" has members")
                : found.map(_ -> true);
    }
}
