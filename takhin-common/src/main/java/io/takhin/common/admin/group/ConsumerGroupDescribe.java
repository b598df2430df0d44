package io.takhin.common.admin.group;

import io.takhin.common.json.Doc;

/** Method group.describe. */
public final class ConsumerGroupDescribe {

    private ConsumerGroupDescribe() {}

    @Doc("The consumer group to describe.")
    public record Request(@Doc("Its name.") String name) {}
}
