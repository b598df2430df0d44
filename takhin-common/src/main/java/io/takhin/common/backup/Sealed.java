package io.takhin.common.backup;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Bytes with a checksum, encrypted if the operator has a key.
 *
 * <pre>
 * u8 0 | u32 CRC-32C of the bytes | bytes
 * u8 1 | key id of 4 bytes | nonce of 12 bytes | bytes encrypted by AES-256-GCM, with its tag of 16 bytes
 * </pre>
 */
public final class Sealed {

    private static final byte PLAIN = 0;
    private static final byte ENCRYPTED = 1;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final String CIPHER = "AES/GCM/NoPadding";
    private static final SecureRandom RANDOM = new SecureRandom();

    private Sealed() {}

    /**
     * Seals the bytes of several buffers, whose positions do not change.
     *
     * @param place where they belong: encrypted bytes can't be opened as those of another place
     */
    public static List<ByteBuffer> write(String place, List<ByteBuffer> bytes, Optional<BackupSecret> secret) {
        return secret.isPresent() ? encrypted(place, bytes, secret.get()) : plain(bytes);
    }

    private static List<ByteBuffer> plain(List<ByteBuffer> bytes) {
        var crc = new CRC32C();
        bytes.forEach(part -> crc.update(part.duplicate()));
        var head = ByteBuffer.allocate(1 + Integer.BYTES)
                .put(PLAIN)
                .putInt((int) crc.getValue())
                .flip();
        return Stream.concat(Stream.of(head), bytes.stream().map(ByteBuffer::duplicate))
                .toList();
    }

    private static List<ByteBuffer> encrypted(String place, List<ByteBuffer> bytes, BackupSecret secret) {
        var nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            var cipher = Cipher.getInstance(CIPHER);
            cipher.init(Cipher.ENCRYPT_MODE, secret.key(), new GCMParameterSpec(TAG_BITS, nonce));
            cipher.updateAAD(place.getBytes(StandardCharsets.US_ASCII));
            int length = bytes.stream().mapToInt(ByteBuffer::remaining).sum();
            var out = ByteBuffer.allocate(1 + BackupSecret.ID_BYTES + NONCE_BYTES + length + TAG_BITS / Byte.SIZE);
            out.put(ENCRYPTED).put(secret.id()).put(nonce);
            for (var part : bytes) {
                cipher.update(part.duplicate(), out);
            }
            cipher.doFinal(ByteBuffer.allocate(0), out);
            return List.of(out.flip());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    /**
     * Opens sealed bytes.
     *
     * @throws TakhinException with BAD_DATA if they are damaged, or encrypted with another key; with USAGE if they are
     *     encrypted and there is no key
     */
    public static ByteBuffer read(String place, ByteBuffer sealed, Optional<BackupSecret> secret) {
        var in = sealed.duplicate();
        if (in.remaining() >= 1 + Integer.BYTES) {
            byte form = in.get();
            if (form == PLAIN) {
                int wanted = in.getInt();
                var crc = new CRC32C();
                crc.update(in.duplicate());
                if ((int) crc.getValue() == wanted) {
                    return in.slice();
                }
            } else if (form == ENCRYPTED) {
                return decrypted(
                        place,
                        in,
                        secret.orElseThrow(() -> TakhinException.of(
                                ErrorCode.USAGE, "the backup is encrypted: name the file with its key")));
            }
        }
        throw TakhinException.of(ErrorCode.BAD_DATA, "damaged object in the backup: checksum mismatch");
    }

    private static ByteBuffer decrypted(String place, ByteBuffer in, BackupSecret secret) {
        if (in.remaining() >= BackupSecret.ID_BYTES + NONCE_BYTES) {
            var id = new byte[BackupSecret.ID_BYTES];
            in.get(id);
            if (!Arrays.equals(id, secret.id())) {
                throw TakhinException.of(ErrorCode.BAD_DATA, "the backup is encrypted with another key");
            }
            var nonce = new byte[NONCE_BYTES];
            in.get(nonce);
            try {
                var cipher = Cipher.getInstance(CIPHER);
                cipher.init(Cipher.DECRYPT_MODE, secret.key(), new GCMParameterSpec(TAG_BITS, nonce));
                cipher.updateAAD(place.getBytes(StandardCharsets.US_ASCII));
                var out = ByteBuffer.allocate(cipher.getOutputSize(in.remaining()));
                cipher.doFinal(in, out);
                return out.flip();
            } catch (GeneralSecurityException e) {
                throw TakhinException.of(ErrorCode.BAD_DATA, "damaged object in the backup: it can't be decrypted", e);
            }
        }
        throw TakhinException.of(ErrorCode.BAD_DATA, "damaged object in the backup: it is truncated");
    }
}
