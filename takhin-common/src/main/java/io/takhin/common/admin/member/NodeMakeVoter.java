package io.takhin.common.admin.member;

import io.takhin.common.json.Doc;

/** Method node.make-voter. */
public final class NodeMakeVoter {

    private NodeMakeVoter() {}

    @Doc("The learner that becomes a voter.")
    public record Request(
            @Doc("The learner's id.") String id,

            @Doc("Whether to check the request without changing anything.")
            boolean dryRun) {}
}
