package io.takhin.daemon.direct;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** A file named by 20 digits and a suffix. */
record NumberedFile(Path path, long number) {

    private static final Pattern DIGITS = Pattern.compile("[0-9]{20}");

    /** The numbered files in a directory with this suffix, by number. Ignores other files. */
    static List<NumberedFile> list(Path directory, String suffix) throws IOException {
        var found = new ArrayList<NumberedFile>();
        try (var files = Files.newDirectoryStream(directory, "*" + suffix)) {
            for (var file : files) {
                var name = String.valueOf(file.getFileName());
                var digits = name.substring(0, name.length() - suffix.length());
                if (DIGITS.matcher(digits).matches()) {
                    found.add(new NumberedFile(file, Long.parseLong(digits)));
                }
            }
        }
        found.sort(Comparator.comparingLong(NumberedFile::number));
        return found;
    }
}
