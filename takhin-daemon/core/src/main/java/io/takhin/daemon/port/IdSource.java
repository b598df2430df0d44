package io.takhin.daemon.port;

import io.takhin.common.model.TopicId;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** Generates random ids like Kafka. Thread-safe. */
public final class IdSource {

    private final RandomGenerator random;

    /** Draws from a secure generator. */
    public IdSource() {
        this(new SecureRandom());
    }

    /** Draws from a thread-safe generator. */
    public IdSource(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Returns a random id that Kafka does not reserve (0 and 1), and whose text does not look like a command-line
     * option.
     */
    public TopicId draw() {
        while (true) {
            // Version 4, variant 2, like a UUID.
            long most = (random.nextLong() & ~0xF000L) | 0x4000L;
            long least = (random.nextLong() & 0x3FFFFFFFFFFFFFFFL) | 0x8000000000000000L;
            var id = new TopicId(most, least);
            if (!id.toString().startsWith("-")) {
                return id;
            }
        }
    }
}
