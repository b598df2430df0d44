package io.takhin.common.model;

import io.takhin.common.json.TextForm;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The unique id of a topic: 128 random bits that are never reused, not even for a new topic of the same name (KIP-516).
 *
 * <p>Its text form is the 22 characters of unpadded URL-safe base64, as Kafka's tools print it.
 */
public record TopicId(long mostSignificantBits, long leastSignificantBits) implements Comparable<TopicId>, TextForm {

    private static final int BYTES = 16;

    /**
     * Parses the text form.
     *
     * @throws IllegalArgumentException if the text is not 22 characters of URL-safe base64
     */
    public static TopicId parse(String text) {
        var bytes = Base64.getUrlDecoder().decode(text);
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("a topic id has 22 base64 characters, this has " + text.length());
        }
        var buffer = ByteBuffer.wrap(bytes);
        return new TopicId(buffer.getLong(), buffer.getLong());
    }

    @Override
    public int compareTo(TopicId other) {
        int most = Long.compareUnsigned(mostSignificantBits, other.mostSignificantBits);
        return most != 0 ? most : Long.compareUnsigned(leastSignificantBits, other.leastSignificantBits);
    }

    // The generated methods of a record use method handles, which the C1 compiler does not inline; ids are looked up
    // for every record.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicId(var most, var least)
                && most == mostSignificantBits
                && least == leastSignificantBits;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(mostSignificantBits ^ leastSignificantBits);
    }

    @Override
    public String toString() {
        var buffer = ByteBuffer.allocate(BYTES).putLong(mostSignificantBits).putLong(leastSignificantBits);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(buffer.array());
    }
}
