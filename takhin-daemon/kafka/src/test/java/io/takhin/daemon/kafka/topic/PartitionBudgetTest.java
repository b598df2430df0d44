package io.takhin.daemon.kafka.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.port.NewTopic;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PartitionBudgetTest {

    @Test
    void countsTopicsWithTheDefaultNumberOfPartitions() {
        // Given
        var budget = new PartitionBudget(10, 4);
        // When
        long partitions = budget.newTopic(NewTopic.DEFAULT);
        // Then
        assertEquals(4, partitions);
        assertTrue(budget.problem(LongStream.of(partitions, partitions)).isEmpty());
        assertTrue(budget.problem(LongStream.of(partitions, partitions, partitions))
                .isPresent());
    }
}
