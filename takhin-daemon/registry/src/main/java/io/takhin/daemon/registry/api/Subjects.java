package io.takhin.daemon.registry.api;

import io.takhin.common.config.Limit;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.SchemaRecord;

/** The rules for the names of subjects. Methods throw a {@link RegistryException} for an invalid one. */
public final class Subjects {

    @Limit(of = "Characters of a subject's name", value = "refused with HTTP status 422")
    private static final int SUBJECT_CHARS_MAX = 1000;

    private static final String DEFAULT_CONTEXT = ":.:";

    private Subjects() {}

    /** A subject without its context, or {@link RegistryImage#GLOBAL} for the name of the default context. */
    public static String orGlobal(String text) {
        return text.equals(DEFAULT_CONTEXT) ? RegistryImage.GLOBAL : name(text);
    }

    /** A subject without its context. */
    public static String name(String text) {
        var name = withoutContext(text);
        if (name.isEmpty() || name.length() > SUBJECT_CHARS_MAX || name.chars().anyMatch(Character::isISOControl)) {
            throw Code.INVALID_SUBJECT.because(
                    "The name of a subject has 1 to " + SUBJECT_CHARS_MAX + " characters, and no control characters.");
        }
        return name;
    }

    /** Removes the prefix for the default context or for all contexts, and refuses any other context. */
    public static String withoutContext(String name) {
        if (name.startsWith(DEFAULT_CONTEXT) || name.startsWith(":*:")) {
            return name.substring(DEFAULT_CONTEXT.length());
        }
        if (name.startsWith(SchemaRecord.CONTEXT_PREFIX)) {
            throw unsupported("contexts");
        }
        return name;
    }

    /** The refusal of a feature of Confluent's registry. */
    public static RegistryException unsupported(String feature) {
        return Code.UNSUPPORTED.because("This schema registry does not support " + feature + ".");
    }
}
