package io.takhin.daemon.core.placement;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;

/**
 * Something that keeps the cluster from doing what an operator has requested, in words for that operator.
 *
 * @param problem a description of the problem
 * @param nextStep what removes the problem
 */
public record Obstacle(String problem, String nextStep) {

    /** The problem and the next step in one line. */
    public String text() {
        return problem + ": " + nextStep;
    }

    /** The error of a request that is refused because of this obstacle, and has changed nothing. */
    public TakhinException refusal(String consequence) {
        return TakhinException.of(ErrorCode.REFUSED, consequence + ": " + problem)
                .withHint(nextStep);
    }
}
