package io.takhin.daemon.core.metadata;

import java.util.List;

/**
 * The state that a membership request is checked against. The request's command carries this state, and is rejected if
 * another request has changed it since.
 *
 * @param last the id of the last completed membership change
 * @param running the id of the change in progress, empty for none
 */
public record MemberMarks(String last, String running, List<Integer> drained, List<Integer> emptied) {

    /** The present state. */
    public static MemberMarks of(ClusterControl control) {
        var change = control.change();
        return new MemberMarks(
                control.last(),
                change == null ? "" : change.id(),
                control.drained(),
                control.placement().emptied());
    }
}
