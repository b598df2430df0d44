package io.takhin.cli.schema;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.common.admin.schema.NewSchema;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaReference;
import io.takhin.common.schema.SchemaType;
import io.takhin.common.schema.SchemaVersion;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The arguments and options that the commands for schemas share. */
public final class SchemaOptions {

    static final Argument<String> SUBJECT = Argument.one(
            "SUBJECT",
            "the subject: TOPIC-value for the values of a topic, TOPIC-key for its keys",
            Completes.SUBJECT,
            SchemaOptions::subject);
    static final Argument<String> FILE =
            Argument.one("FILE", "the schema, - for standard input", Completes.FILE, Values::text);
    static final Option<Optional<SchemaType>> TYPE = Option.value(
                    "--type",
                    "TYPE",
                    "avro, protobuf or json (default: by the file's name and content)",
                    SchemaOptions::type)
            .completing(new Completes.Words(Values.names(SchemaType.class)));
    static final Option<List<SchemaReference>> REFERENCE = Option.list(
            "-r, --reference",
            "NAME=SUBJECT",
            "a schema that the file uses under this name; SUBJECT@N for another version than the latest; repeatable",
            SchemaOptions::reference);

    private static final Pattern WITH_VERSION = Pattern.compile("(.+)@([1-9][0-9]{0,8}|latest)");

    private SchemaOptions() {}

    static String subject(String word) {
        if (word.isEmpty()) {
            throw new IllegalArgumentException("the name of a subject must not be empty");
        }
        return word;
    }

    /** Reads the number of a version, or {@code latest}. */
    static int version(String word) {
        if (!word.equals("latest") && !word.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException("invalid version \"" + word + "\": expected a number from 1, or latest");
        }
        return word.equals("latest") ? SchemaVersion.LATEST : Integer.parseInt(word);
    }

    /** Reads {@code SUBJECT} or {@code SUBJECT@VERSION}, as a reference without a name. */
    public static SchemaReference subjectVersion(String word) {
        var found = WITH_VERSION.matcher(word);
        return found.matches()
                ? new SchemaReference("", found.group(1), version(found.group(2)))
                : new SchemaReference("", subject(word), SchemaVersion.LATEST);
    }

    private static SchemaReference reference(String word) {
        var pair = Values.pair(word);
        var target = subjectVersion(pair.getValue());
        return new SchemaReference(pair.getKey(), target.subject(), target.version());
    }

    /** Reads a language, also as Confluent writes it. */
    public static SchemaType type(String word) {
        return Values.oneOf(SchemaType.class).apply(word.toLowerCase(Locale.ROOT));
    }

    /** Reads a compatibility level, also as Confluent writes it. */
    public static Compatibility level(String word) {
        return Values.oneOf(Compatibility.class)
                .apply(word.toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    /** The schema in a file, with the options {@link #TYPE} and {@link #REFERENCE}. */
    static NewSchema schema(Invocation invocation, String file) {
        var text = SchemaFiles.read(file, invocation.console().in());
        var type = invocation
                .get(TYPE)
                .or(() -> SchemaFiles.type(file, text))
                .orElseThrow(() -> TakhinException.of(
                                ErrorCode.USAGE, "can't tell the language of the schema in " + SchemaFiles.name(file))
                        .withHint("add --type avro, --type protobuf or --type json"));
        return new NewSchema(type, text, invocation.get(REFERENCE));
    }
}
