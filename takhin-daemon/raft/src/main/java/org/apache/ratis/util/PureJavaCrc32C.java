package org.apache.ratis.util;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces Ratis's class of this name with the JDK's implementation of the same checksum (CRC-32C, RFC 3720 appendix
 * B.4), which uses the CPU's instructions. Ratis 3.3.1 computes it with tables, which took a fifth of the CPU time
 * under load (docs/adr/0020-raft-log-files.md).
 */
@NullMarked
public class PureJavaCrc32C implements Checksum {

    private final CRC32C crc = new CRC32C();

    @Override
    public long getValue() {
        return crc.getValue();
    }

    @Override
    public void reset() {
        crc.reset();
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        crc.update(bytes, offset, length);
    }

    /** Adds the bytes between position and limit. Leaves both unchanged, because Ratis reuses the buffer. */
    @Override
    public void update(ByteBuffer bytes) {
        crc.update(bytes.duplicate());
    }

    @Override
    public final void update(int value) {
        crc.update(value);
    }
}
