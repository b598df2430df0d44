package io.takhin.daemon.registry.core;

import java.util.Comparator;

/** A version of a subject, numbered from 1. */
public record VersionId(String subject, int number) implements Comparable<VersionId> {

    /** Stands for the highest number in requests. */
    public static final int LATEST = -1;

    private static final Comparator<VersionId> ORDER =
            Comparator.comparing(VersionId::subject).thenComparingInt(VersionId::number);

    @Override
    public int compareTo(VersionId other) {
        return ORDER.compare(this, other);
    }

    /** The version in a message. */
    public String text() {
        return (number == LATEST ? "the latest version" : "version " + number) + " of subject '" + subject + "'";
    }
}
