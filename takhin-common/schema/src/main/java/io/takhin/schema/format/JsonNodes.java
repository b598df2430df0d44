package io.takhin.schema.format;

import java.math.BigDecimal;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ValueNode;

/**
 * Creates the nodes of schemas and values. The validator compares an integer such as {@code 1e19} with its bounds as a
 * long, for which Jackson's own node throws an exception.
 */
final class JsonNodes extends JsonNodeFactory {

    @Override
    public ValueNode numberNode(BigDecimal number) {
        var node = new DecimalNode(number);
        return node.inLongRange() ? node : new BeyondLong(number);
    }

    /** Counts as the nearest long. */
    private static final class BeyondLong extends DecimalNode {

        BeyondLong(BigDecimal number) {
            super(number);
        }

        @Override
        public boolean inLongRange() {
            return true;
        }

        @Override
        public long _asLongValueUnchecked() {
            return _value.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
    }
}
