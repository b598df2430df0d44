package io.takhin.cli.fake;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.group.ConsumerGroupDelete;
import io.takhin.common.admin.group.ConsumerGroupDescription;
import io.takhin.common.admin.group.ConsumerGroupDescription.Assigned;
import io.takhin.common.admin.group.ConsumerGroupDescription.Member;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.group.ConsumerGroupSeek;
import io.takhin.common.admin.group.ConsumerGroupSummary;
import io.takhin.common.admin.topic.Change;
import java.util.List;

/** Replies for consumer groups, for golden files. */
public final class ConsumerGroupReplies {

    private ConsumerGroupReplies() {}

    /** A client with answers to all methods for consumer groups. */
    public static FakeAdminClient groups() {
        return new FakeAdminClient()
                .answer(
                        AdminMethods.GROUP_LIST,
                        new ConsumerGroupList.Reply(List.of(
                                new ConsumerGroupSummary("billing", "consumer", "Stable", "2"),
                                new ConsumerGroupSummary("reports", "classic", "Empty", "1"))))
                .answer(
                        AdminMethods.GROUP_DESCRIBE,
                        new ConsumerGroupDescription(
                                "billing",
                                "consumer",
                                "Stable",
                                "2",
                                "uniform",
                                List.of(
                                        new Member(
                                                "kCdh3a0lR1KzgVtmVxTq4w",
                                                "pod-1",
                                                "billing",
                                                "10.0.0.7",
                                                List.of(
                                                        new Assigned("orders", List.of(0, 1)),
                                                        new Assigned("payments", List.of(0)))),
                                        new Member("mW1bJ1c8T0mvT1n3qkz9xA", null, "late", "10.0.0.8", List.of()))))
                .answer(
                        AdminMethods.GROUP_LAG,
                        new ConsumerGroupLag.Reply(
                                "billing",
                                "Stable",
                                1542,
                                List.of(
                                        new ConsumerGroupLag.Partition(
                                                "orders", 0, 1000L, 2500, 1500, "kCdh3a0lR1KzgVtmVxTq4w"),
                                        new ConsumerGroupLag.Partition("payments", 0, null, 42, 42, null))))
                .answer(
                        AdminMethods.GROUP_SEEK,
                        new ConsumerGroupSeek.Reply(
                                Change.CHANGED,
                                false,
                                "billing",
                                List.of(
                                        new ConsumerGroupSeek.Moved("orders", 0, 1000L, 0),
                                        new ConsumerGroupSeek.Moved("orders", 1, 0L, 0),
                                        new ConsumerGroupSeek.Moved("payments", 0, null, 12))))
                .answer(
                        AdminMethods.GROUP_DELETE,
                        new ConsumerGroupDelete.Reply(
                                false,
                                List.of(
                                        new ConsumerGroupDelete.Deleted("billing", Change.DELETED, null),
                                        new ConsumerGroupDelete.Deleted("reports", Change.UNCHANGED, null))));
    }
}
