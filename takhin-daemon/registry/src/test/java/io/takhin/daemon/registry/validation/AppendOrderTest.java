package io.takhin.daemon.registry.validation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AppendOrderTest {

    private static final int APPENDS = 2000;

    @Test
    void startsTheAppendsOfAPartitionInOrderWheneverTheirChecksEnd() {
        Seeds.byDefault(1, 5).forEach(seed -> {
            // Given
            var random = new Random(seed);
            var order = new AppendOrder();
            var partition = new PartitionId(new TopicId(1, 2), 0);
            var started = Collections.synchronizedList(new ArrayList<Integer>());
            var passed = new ArrayList<Integer>();
            var pending = new ArrayList<Runnable>();
            var outcomes = new ArrayList<CompletableFuture<Outcome<Appended>>>();

            // When
            for (int i = 0; i < APPENDS; i++) {
                int number = i;
                var check = new CompletableFuture<Optional<Rejection>>();
                boolean passes = random.nextInt(5) > 0;
                if (passes) {
                    passed.add(number);
                }
                pending.add(() -> check.complete(
                        passes ? Optional.empty() : Optional.of(new Rejection(Rejection.Reason.INVALID_RECORD, "no"))));
                while (!pending.isEmpty() && random.nextInt(3) > 0) {
                    pending.remove(random.nextInt(pending.size())).run();
                }
                outcomes.add(order.after(partition, check, () -> {
                    started.add(number);
                    return CompletableFuture.completedFuture(new Outcome.Unknown<>("started"));
                }));
            }
            pending.forEach(Runnable::run);

            // Then
            assertEquals(
                    APPENDS - passed.size(),
                    outcomes.stream()
                            .filter(outcome -> outcome.join() instanceof Outcome.Rejected<?>)
                            .count(),
                    "seed " + seed);
            assertEquals(passed, started, "seed " + seed);
        });
    }
}
