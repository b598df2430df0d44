package io.takhin.common.schema;

/** Decodes keys and values with the schemas that they name. Used by one thread. */
@FunctionalInterface
public interface SchemaDecoder {

    /**
     * Decodes a {@linkplain SchemaId frame} to JSON on one line.
     *
     * @param charsMax about the most characters that decoding may expand it to
     * @throws io.takhin.common.error.TakhinException with NOT_FOUND if the registry does not have the schema, with
     *     BAD_DATA if the bytes do not match it, and with another code if the registry does not answer or refuses
     */
    String toJson(byte[] frame, int charsMax);
}
