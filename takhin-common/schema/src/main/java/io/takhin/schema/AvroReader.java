package io.takhin.schema;

import java.io.IOException;
import java.util.IdentityHashMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.ResolvingDecoder;

/**
 * Reads a value without trusting the sizes in it: a few bytes can announce a string of 2 GB, or an array of a billion
 * nulls. Used by one thread.
 */
final class AvroReader extends GenericDatumReader<Object> implements PayloadFormat {

    /** Fields and items that need no bytes, such as null, are accepted up to this number. */
    private static final int VALUES_MIN = 100_000;

    private static final long VALUES_PER_BYTE = 10;
    private static final int INITIAL_CAPACITY = 16;

    private final Text text;
    private long valuesLeft;

    AvroReader(Schema schema) {
        this(schema, new Text());
    }

    private AvroReader(Schema schema, Text text) {
        super(schema, schema, text);
        this.text = text;
        // Avro's fast reader would bypass the overridden methods below, which enforce the size limits.
        text.setFastReaderEnabled(false);
    }

    @Override
    public String toJson(byte[] bytes, int offset, int length, long charsMax) throws IOException {
        // Each value takes at least three characters, with its separator.
        valuesLeft = Math.min(charsMax / 3, Math.max(VALUES_MIN, VALUES_PER_BYTE * length));
        text.charsMax = charsMax;
        return text.toString(read(null, DecoderFactory.get().binaryDecoder(bytes, offset, length, null)));
    }

    private void countValue() {
        if (--valuesLeft < 0) {
            throw new IllegalArgumentException("it has too many fields or items for its size");
        }
    }

    @Override
    protected void readField(Object record, Schema.Field field, Object old, ResolvingDecoder in, Object state)
            throws IOException {
        countValue();
        super.readField(record, field, old, in, state);
    }

    @Override
    protected Object newArray(Object old, int size, Schema schema) {
        return super.newArray(old, Math.min(size, INITIAL_CAPACITY), schema);
    }

    @Override
    protected Object newMap(Object old, int size) {
        return super.newMap(old, Math.min(size, INITIAL_CAPACITY));
    }

    @Override
    protected void addToArray(Object array, long position, Object item) {
        countValue();
        super.addToArray(array, position, item);
    }

    private static final class Text extends GenericData {

        private long charsMax;

        @Override
        protected void toString(Object value, StringBuilder text, IdentityHashMap<Object, Object> parents) {
            PayloadFormat.checkLength(text.length(), charsMax);
            super.toString(value, text, parents);
        }
    }
}
