package io.takhin.schema.format;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.takhin.common.schema.SchemaType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Protobuf file. A descriptor is converted to text and parsed again, so that a file has the same canonical text in
 * whichever form a client sends it.
 */
public final class ProtobufSchema implements ParsedSchema {

    /** The name of a file that no other file imports, as clients expect it. */
    private static final String ROOT_NAME = "default";

    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");

    /** The files that need no reference. They are resources of the libraries, or of this package. */
    private static final Pattern BUILT_IN =
            Pattern.compile("(google/protobuf|google/type|confluent|confluent/type)/[a-z_]+\\.proto");

    private static final Map<String, FileDescriptor> BUILT_INS = new ConcurrentHashMap<>();

    private final FileDescriptor file;
    private final String text;

    /** The file under the name with which it was last imported. */
    private @Nullable FileDescriptor imported;

    private @Nullable PayloadFormat payloads;

    private ProtobufSchema(FileDescriptor file) {
        this.file = file;
        this.text = ProtoPrinter.print(file);
    }

    static ProtobufSchema parse(String source, Map<String, ParsedSchema> references) {
        Function<String, FileDescriptor> imports = name -> resolve(name, references);
        var text = BASE64.matcher(source.strip()).matches()
                ? ProtoPrinter.print(link(descriptor(source.strip()), imports))
                : source;
        return new ProtobufSchema(ProtoReader.read(ROOT_NAME, text, imports));
    }

    private static FileDescriptorProto descriptor(String base64) {
        try {
            var proto = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64));
            if (proto.hasEdition()) {
                throw new InvalidSchemaException(ProtoReader.NO_EDITIONS);
            }
            if (proto.getAllFields().isEmpty()) {
                throw new IllegalArgumentException("no known field");
            }
            return proto.toBuilder().setName(ROOT_NAME).build();
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new InvalidSchemaException("neither the text of a .proto file, nor its descriptor in base64", e);
        }
    }

    private static FileDescriptor resolve(String name, Map<String, ParsedSchema> references) {
        // Options can only extend the descriptors of the library.
        if (name.equals(DescriptorProtos.getDescriptor().getName())) {
            return DescriptorProtos.getDescriptor();
        }
        if (references.get(name) instanceof ProtobufSchema referenced) {
            return referenced.named(name);
        }
        return builtIn(name)
                .orElseThrow(() -> new InvalidSchemaException(
                        "import \"" + name + "\" has no reference: register that file, and refer to it by this name"));
    }

    private static Optional<FileDescriptor> builtIn(String name) {
        var known = BUILT_INS.get(name);
        if (known != null || !BUILT_IN.matcher(name).matches()) {
            return Optional.ofNullable(known);
        }
        try (var in = ProtobufSchema.class.getResourceAsStream(name.startsWith("google/") ? "/" + name : name)) {
            if (in == null) {
                return Optional.empty();
            }
            var text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            var file = ProtoReader.read(name, text, other -> resolve(other, Map.of()));
            BUILT_INS.put(name, file);
            return Optional.of(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Resolves the names in a file, and checks it. */
    static FileDescriptor link(FileDescriptorProto proto, Function<String, FileDescriptor> imports) {
        try {
            return FileDescriptor.buildFrom(
                    proto, proto.getDependencyList().stream().map(imports).toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException e) {
            throw new InvalidSchemaException(e.getProblemSymbolName() + ": " + e.getDescription(), e);
        }
    }

    private FileDescriptor named(String name) {
        if (imported == null || !imported.getName().equals(name)) {
            imported = relink(file.toProto().toBuilder().setName(name));
        }
        return imported;
    }

    private FileDescriptor relink(FileDescriptorProto.Builder changed) {
        var names = file.toProto().getDependencyList();
        return link(changed.build(), name -> file.getDependencies().get(names.indexOf(name)));
    }

    /** The file, with all its imports. */
    public FileDescriptor file() {
        return file;
    }

    /** The {@code FileDescriptorProto} in base64. */
    public String serialized() {
        return Base64.getEncoder().encodeToString(file.toProto().toByteArray());
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public PayloadFormat payloads() {
        if (payloads == null) {
            payloads = new ProtobufPayloads(file);
        }
        return payloads;
    }

    /** Sorts imports by name and fields by number. Messages keep their order, because records name them by index. */
    @Override
    public String normalized() {
        var proto = file.toProto();
        var sorted = proto.toBuilder().clearDependency().clearPublicDependency().clearWeakDependency();
        var names = proto.getDependencyList().stream().sorted().toList();
        sorted.addAllDependency(names);
        proto.getPublicDependencyList()
                .forEach(at -> sorted.addPublicDependency(names.indexOf(proto.getDependency(at))));
        proto.getWeakDependencyList().forEach(at -> sorted.addWeakDependency(names.indexOf(proto.getDependency(at))));
        sorted.getMessageTypeBuilderList().forEach(ProtobufSchema::sortFields);
        return ProtoPrinter.print(relink(sorted));
    }

    private static void sortFields(DescriptorProto.Builder message) {
        var fields = message.getFieldList().stream()
                .sorted(Comparator.comparingInt(FieldDescriptorProto::getNumber))
                .toList();
        message.clearField().addAllField(fields);
        message.getNestedTypeBuilderList().forEach(ProtobufSchema::sortFields);
    }

    List<Incompatibility> compare(ProtobufSchema writer) {
        return ProtoCompatibility.problems(file, writer.file);
    }
}
