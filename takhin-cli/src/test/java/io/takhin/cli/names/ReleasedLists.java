package io.takhin.cli.names;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** A directory with the public names of each release, and with the checksums that show that they have not changed. */
record ReleasedLists(Path directory) {

    private static final String SUMS = "SHA256SUMS";
    private static final String SUFFIX = ".tsv";

    /** Adds the list of a release. An existing list is never replaced. */
    void add(String release, Collection<PublicName> names) throws IOException {
        var text = PublicName.byName(names).values().stream()
                .map(name -> name.line() + "\n")
                .collect(Collectors.joining());
        Files.writeString(file(release), text, StandardOpenOption.CREATE_NEW);
        Files.writeString(
                directory.resolve(SUMS), sum(release) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** The releases that have a checksum, the latest first. */
    List<String> releases() throws IOException {
        return sums().reversed().stream()
                .map(line -> line.substring(line.lastIndexOf(' ') + 1, line.length() - SUFFIX.length()))
                .toList();
    }

    /** Reads the list of a release, and refuses one that was changed. */
    List<PublicName> read(String release) throws IOException {
        if (!sums().contains(sum(release))) {
            throw new IOException(
                    file(release) + " was changed, but the list of a release is final: restore it with git");
        }
        return Files.readAllLines(file(release)).stream().map(PublicName::parse).toList();
    }

    /** The line of a list in the format of sha256sum. */
    String sum(String release) throws IOException {
        try {
            var hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file(release)));
            return HexFormat.of().formatHex(hash) + "  " + release + SUFFIX;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private List<String> sums() throws IOException {
        return Files.readAllLines(directory.resolve(SUMS));
    }

    private Path file(String release) {
        return directory.resolve(release + SUFFIX);
    }
}
