package io.takhin.daemon;

import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Searches class files for names, which is much faster than importing them. A class file contains the name of every
 * method that it calls and of every annotation that it has.
 */
public final class ClassFileText {

    private ClassFileText() {}

    /** Whether a class file contains any of these ASCII names. True for a location that is not a class file. */
    public static boolean mayContain(Location location, List<String> names) {
        var uri = location.asURI();
        if (!uri.toString().endsWith(".class")) {
            return true;
        }
        try (var in = uri.toURL().openStream()) {
            var text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            return names.stream().anyMatch(text::contains);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
