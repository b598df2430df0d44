package io.takhin.cli.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file {@code manifest.json} of an archive. Archives are never replaced, so its members must stay.
 *
 * @param endedAtMs a time after everything in the archive, by the clock of its nodes
 * @param directory where the archive was made; the user's contexts name files below it
 * @param members the ids of the cluster's nodes; the last one lags
 */
record Manifest(long endedAtMs, String directory, List<Integer> members, Facts cluster, Facts standalone) {

    private static final String FILE = "manifest.json";

    /**
     * What clients can learn only by changing something.
     *
     * @param producerId the highest producer id that was given out
     * @param schemaId the highest schema id that was given out
     * @param unfinishedJobs the records that the share group gets next; each has been delivered before
     */
    record Facts(long producerId, int schemaId, List<String> unfinishedJobs) {}

    static Manifest read(Path archive) throws IOException {
        return Takhin.JSON.readValue(archive.resolve(FILE).toFile(), Manifest.class);
    }

    void write() throws IOException {
        Takhin.JSON.writerWithDefaultPrettyPrinter().writeValue(Path.of(FILE).toFile(), this);
    }

    List<Node> nodes() {
        return members.stream().map(Node::member).toList();
    }
}
