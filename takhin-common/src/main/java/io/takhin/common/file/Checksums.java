package io.takhin.common.file;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/** The checksum of takhin's files and of Kafka's record batches: CRC-32C (RFC 3720 §B.4). */
public final class Checksums {

    private Checksums() {}

    /** Returns the checksum of the concatenated remaining bytes of the buffers, whose positions do not change. */
    public static int crc32c(ByteBuffer... parts) {
        var crc = new CRC32C();
        for (var part : parts) {
            crc.update(part.duplicate());
        }
        return (int) crc.getValue();
    }

    /** Returns the checksum of an array. */
    public static int crc32c(byte[] bytes) {
        return crc32c(ByteBuffer.wrap(bytes));
    }

    /** Returns a new SHA-256 digest, for comparisons in which 32 bits are not enough. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
