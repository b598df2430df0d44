package io.takhin.schema.format;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Finds the numbers that Avro's schema resolution accepts, although the reader takes them in another unit. */
final class AvroUnits {

    private final Set<List<String>> visited = new HashSet<>();
    private final List<Incompatibility> problems = new ArrayList<>();

    private AvroUnits() {}

    static List<Incompatibility> problems(Schema reader, Schema writer) {
        var units = new AvroUnits();
        units.compare(reader, writer, reader.getName());
        return units.problems;
    }

    private void compare(Schema reader, Schema writer, String path) {
        if (writer.isUnion()) {
            writer.getTypes().forEach(branch -> compare(reader, branch, path));
        } else if (reader.isUnion()) {
            reader.getTypes().stream()
                    .filter(branch -> branch.getName().equals(writer.getName())
                            || (branch.getType() == Schema.Type.LONG
                                    && writer.getType() == Schema.Type.INT
                                    && reader.getIndexNamed("int") == null))
                    .forEach(branch -> compare(branch, writer, path));
        } else if (unit(reader).isPresent()
                && unit(writer).isPresent()
                && !unit(reader).equals(unit(writer))) {
            problems.add(new Incompatibility(
                    path,
                    "LOGICAL_TYPE_CHANGED",
                    "the reader would take the writer's " + unit(writer).get() + " for a "
                            + unit(reader).get()));
        } else if (reader.getType() == writer.getType()) {
            switch (reader.getType()) {
                case ARRAY -> compare(reader.getElementType(), writer.getElementType(), path);
                case MAP -> compare(reader.getValueType(), writer.getValueType(), path);
                case RECORD -> fields(reader, writer, path);
                default -> {}
            }
        }
    }

    private void fields(Schema reader, Schema writer, String path) {
        if (visited.add(List.of(reader.getFullName(), writer.getFullName()))) {
            for (var field : reader.getFields()) {
                Stream.concat(Stream.of(field.name()), field.aliases().stream())
                        .flatMap(name -> Stream.ofNullable(writer.getField(name)))
                        .findFirst()
                        .ifPresent(written -> compare(field.schema(), written.schema(), path + "." + field.name()));
            }
        }
    }

    private static Optional<String> unit(Schema type) {
        return Optional.ofNullable(type.getLogicalType())
                .map(logical -> logical instanceof LogicalTypes.Decimal decimal
                        ? "decimal with the scale " + decimal.getScale()
                        : logical.getName().replace("local-", ""));
    }
}
