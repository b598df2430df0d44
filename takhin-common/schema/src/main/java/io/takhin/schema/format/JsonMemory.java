package io.takhin.schema.format;

/** Reports what the JSON of one key or value takes while it is parsed and validated. Used by one thread. */
final class JsonMemory {

    /**
     * The bytes themselves, and a string in the parser's buffer, in a builder and as a result, with two per character.
     */
    static final long PER_BYTE = 8;

    /** A node of the tree with its entry in an object, and with another one in a set of the validator. */
    private static final int PER_TOKEN = 100;

    private final Allowance allowance = Allowance.current();
    private long bytes;

    JsonMemory(int textBytes) {
        add(PER_BYTE * textBytes);
    }

    void token() {
        add(PER_TOKEN);
        allowance.work(PER_TOKEN);
    }

    void add(long more) {
        bytes += more;
        allowance.hold(bytes);
    }
}
