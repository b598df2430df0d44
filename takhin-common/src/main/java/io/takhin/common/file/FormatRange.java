package io.takhin.common.file;

import io.takhin.common.json.Json;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * The versions of a stored format that this build reads.
 *
 * @param oldest the lowest version, inclusive. It is never raised, because stored data opens in every later release
 * @param newest the highest version, inclusive, with which new data is written
 */
public record FormatRange(int oldest, int newest) {

    /**
     * The members that keep their names and types in every version of a format. Readers get them first and ignore all
     * others, so that they can tell a later version from damage.
     *
     * @param release the first release of takhin that reads the data; only later releases write it
     */
    public record Header(int version, @Nullable String release) {

        /** Names the takhin that reads the data, if this one can't. */
        public String neededRelease() {
            return release != null && release.matches("[0-9A-Za-z.+-]{1,64}")
                    ? "takhin " + release + " or later"
                    : "a newer release of takhin than this one";
        }

        /** Returns the JSON that this header was read from without {@code release}, which no stored record has. */
        public byte[] withoutRelease(byte[] json) {
            if (release == null) {
                return json;
            }
            var rest = new ByteArrayOutputStream();
            try (var in = Json.parser(json, 0, json.length);
                    var out = Json.generator(rest)) {
                in.nextToken();
                out.writeStartObject();
                while (in.nextToken() == JsonToken.PROPERTY_NAME) {
                    if (in.currentName().equals("release")) {
                        in.nextToken();
                    } else {
                        out.copyCurrentStructure(in);
                    }
                }
                out.writeEndObject();
            }
            return rest.toByteArray();
        }
    }

    /** Checks the bounds. */
    public FormatRange {
        if (oldest < 1 || newest < oldest) {
            throw new IllegalArgumentException("invalid range of versions: " + oldest + " to " + newest);
        }
    }

    /** Whether this build reads a version. */
    public boolean contains(int version) {
        return oldest <= version && version <= newest;
    }

    /** Says which takhin is needed for data of a version above this range. It continues a sentence about that data. */
    public String needs(Header found) {
        return "needs " + found.neededRelease() + " (it has format " + found.version + ", and this release reads up to "
                + newest + ")";
    }
}
