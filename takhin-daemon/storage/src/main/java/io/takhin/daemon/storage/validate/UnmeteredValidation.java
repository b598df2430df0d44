package io.takhin.daemon.storage.validate;

import org.apache.kafka.storage.internals.log.LogValidator;

/** Ignores Kafka's validation metrics: rejections are counted when the request is answered. */
enum UnmeteredValidation implements LogValidator.MetricsRecorder {
    INSTANCE;

    @Override
    public void recordInvalidMagic() {
        // Counted elsewhere.
    }

    @Override
    public void recordInvalidOffset() {
        // Counted elsewhere.
    }

    @Override
    public void recordInvalidSequence() {
        // Counted elsewhere.
    }

    @Override
    public void recordInvalidChecksums() {
        // Counted elsewhere.
    }

    @Override
    public void recordNoKeyCompactedTopic() {
        // Counted elsewhere.
    }
}
