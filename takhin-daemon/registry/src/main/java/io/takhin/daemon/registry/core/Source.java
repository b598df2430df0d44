package io.takhin.daemon.registry.core;

import io.takhin.common.schema.SchemaType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What an id stands for.
 *
 * @param metadata the JSON of Confluent's member of this name, which is stored and returned, but not interpreted
 * @param ruleSet the same, but only for schemas that were mirrored from another registry
 */
public record Source(
        SchemaType type,
        String text,
        List<Reference> references,
        @Nullable String metadata,
        @Nullable String ruleSet) {

    private static final int OVERHEAD_BYTES = 400;

    /** Copies the list. */
    public Source {
        references = List.copyOf(references);
    }

    /**
     * A schema that another one uses.
     *
     * @param name its name in the referring schema
     */
    public record Reference(String name, VersionId target) {}

    Source withText(String newText) {
        return new Source(type, newText, references, metadata, ruleSet);
    }

    /**
     * Whether a client that has sent a schema means this one. It may leave the metadata and the rules to the registry.
     */
    boolean isMeantBy(Source sent) {
        return equals(sent) || new Source(type, text, references, null, null).equals(sent);
    }

    /** The GUID, which for a schema without metadata is the one that Confluent's clients calculate. */
    public String guid() {
        var bytes = ByteBuffer.wrap(digest("MD5"));
        return new UUID(bytes.getLong(), bytes.getLong()).toString();
    }

    /** Identifies the schema after its deletion. */
    String fingerprint() {
        return type + ":" + HexFormat.of().formatHex(digest("SHA-256"), 0, 16);
    }

    private byte[] digest(String algorithm) {
        try {
            var digest = MessageDigest.getInstance(algorithm);
            digest.update(text.getBytes(StandardCharsets.UTF_8));
            for (var reference : references) {
                digest.update((reference.name + reference.target.subject()).getBytes(StandardCharsets.UTF_8));
                digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, reference.target.number()));
            }
            if (metadata != null) {
                digest.update(metadata.getBytes(StandardCharsets.UTF_8));
            }
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }

    /** An estimate of the heap that a version with this schema needs, in bytes. */
    long heapBytes() {
        return OVERHEAD_BYTES * (2L + references.size())
                + text.length()
                + (metadata == null ? 0 : metadata.length())
                + (ruleSet == null ? 0 : ruleSet.length());
    }
}
