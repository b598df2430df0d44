package io.takhin.daemon.kafka.coordinator;

/** A partition of coordinator state that does not fit the heap. */
final class StateTooLargeException extends RuntimeException {

    private static final long serialVersionUID = 1;

    StateTooLargeException(String message) {
        super(message);
    }
}
