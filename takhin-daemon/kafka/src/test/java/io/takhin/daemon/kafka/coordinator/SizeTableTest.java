package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SizeTableTest {

    @Test
    void hasTheSameEntriesAsAMapAfterAnyChanges() {
        // Given few hashes, so that many collide and many are removed
        var random = new Random(7);
        var table = new SizeTable();
        var map = new HashMap<Long, Integer>();

        // When
        for (int n = 0; n < 200_000; n++) {
            long key = random.nextInt(40) + ((long) random.nextInt(40) << 8);
            int value = random.nextInt(3);
            var before = value == 0 ? map.remove(key) : map.put(key, value);
            assertEquals(before == null ? 0 : before, table.put(key, value));
        }

        // Then
        for (long high = 0; high < 40; high++) {
            for (long low = 0; low < 40; low++) {
                long key = low + (high << 8);
                assertEquals(map.getOrDefault(key, 0), table.get(key));
            }
        }
    }
}
