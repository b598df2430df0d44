package io.takhin.daemon.admin.group;

import io.takhin.common.admin.group.GroupDelete;
import io.takhin.common.admin.group.GroupDescribe;
import io.takhin.common.admin.group.GroupDescription;
import io.takhin.common.admin.group.GroupList;
import io.takhin.common.admin.group.GroupSummary;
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

    public GroupList.Reply list(GroupList.Request request, Call call) {
        return new GroupList.Reply(call.read(groups.list(call.left())).stream()
                .map(group -> new GroupSummary(
                        group.name(), group.protocol(), group.state(), Integer.toString(group.coordinator())))
                .toList());
    }

    public GroupDescription describe(GroupDescribe.Request request, Call call) {
        var found = new ConsumerGroups(backend, groups).describe(request.name(), call);
        var group = found.group();
        return new GroupDescription(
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

    private static GroupDescription.Member member(Member member) {
        return new GroupDescription.Member(
                member.id(), member.instance().orElse(null), member.client(), member.host(), assigned(member));
    }

    private static List<GroupDescription.Assigned> assigned(Member member) {
        return member.assigned().stream()
                .collect(Collectors.groupingBy(
                        NamedPartition::topic,
                        TreeMap::new,
                        Collectors.mapping(NamedPartition::partition, Collectors.toList())))
                .entrySet()
                .stream()
                .map(topic -> new GroupDescription.Assigned(
                        topic.getKey(), topic.getValue().stream().sorted().toList()))
                .toList();
    }

    public GroupDelete.Reply delete(GroupDelete.Request request, Call call) {
        if (request.names().isEmpty()) {
            throw TakhinException.of(ErrorCode.USAGE, "no group specified");
        }
        if (new HashSet<>(request.names()).size() < request.names().size()) {
            throw TakhinException.of(ErrorCode.USAGE, "a group is specified twice");
        }
        return new GroupDelete.Reply(
                request.dryRun(),
                request.names().stream()
                        .map(name -> delete(name, request, call))
                        .toList());
    }

    private GroupDelete.Deleted delete(String name, GroupDelete.Request request, Call call) {
        var outcome = request.dryRun()
                ? checkEmpty(call.outcome(groups.describe(name, call.left())), name)
                : call.outcome(groups.delete(name, call.left()));
        return switch (outcome) {
            case Outcome.Done<Boolean> _ -> new GroupDelete.Deleted(name, Change.DELETED, null);
            case Outcome.Rejected<Boolean>(var rejection) -> {
                boolean ignored = request.ifExists() && rejection.reason() == Reason.UNKNOWN_GROUP;
                yield new GroupDelete.Deleted(name, Change.UNCHANGED, ignored ? null : Rejections.error(rejection));
            }
            case Outcome.Unknown<Boolean>(var message) ->
                new GroupDelete.Deleted(name, Change.UNCHANGED, Call.unknown(message, Applied.UNKNOWN));
        };
    }

    private static Outcome<Boolean> checkEmpty(Outcome<Description> found, String name) {
        return found instanceof Outcome.Done<Description>(var group)
                        && !group.members().isEmpty()
                ? Outcome.reject(Reason.GROUP_NOT_EMPTY, "group \"" + name + "\" has members")
                : found.map(_ -> true);
    }
}
