package io.takhin.common.admin.member;

import io.takhin.common.json.Doc;

/** Method members.promote. */
public final class MembersPromote {

    private MembersPromote() {}

    @Doc("The learner to promote.")
    public record Request(
            @Doc("The learner's id.") String id,

            @Doc("Whether to check the request without changing anything.")
            boolean dryRun) {}
}
