package io.takhin.daemon.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberStepsTest {

    @Test
    void aGroupThatShrinksFirstRemovesTheMemberThatHasNoReplica() {
        // Given: node 6 failed before it opened its replica of a new data group
        var placement = DataGroupPlacement.initial(11, List.of(5), 1);

        // When
        var next =
                MemberSteps.next(List.of(4, 5, 6), placement, _ -> true, node -> node != 6, Comparator.naturalOrder());

        // Then
        assertEquals(List.of(4, 5), next);
    }
}
