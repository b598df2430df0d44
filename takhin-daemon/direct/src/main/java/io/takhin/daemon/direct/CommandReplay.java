package io.takhin.daemon.direct;

import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.port.metadata.CommandLog;
import io.takhin.daemon.port.metadata.MetadataStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replays the command log. */
public final class CommandReplay {

    private static final Logger LOG = LoggerFactory.getLogger(CommandReplay.class);

    private CommandReplay() {}

    /**
     * Returns the image after the last command of the {@link FileCommandLog} in a directory. Changes no file.
     *
     * @throws IOException if the log is damaged or can't be read
     */
    public static MetadataImage image(Path directory) throws IOException {
        var stored = StoredCommands.read(directory);
        var image = new MetadataImage[] {stored.snapshot().image()};
        stored.contents()
                .replay(
                        stored.snapshot().index(),
                        (index, command) -> image[0] = image[0].with(events(index, image[0], command)));
        return image[0];
    }

    /**
     * Applies the missing commands, or rebuilds the store from the latest snapshot.
     *
     * @throws IOException if the log can't be read, or ends before the store's applied index
     */
    static void catchUp(MetadataStore store, CommandLog commands) throws IOException {
        if (store.appliedIndex() > commands.lastIndex()) {
            throw new IOException("the metadata was closed cleanly at command " + store.appliedIndex()
                    + ", but the command log ends at " + commands.lastIndex()
                    + ": commands were lost; restore the directory meta from a backup, or delete meta/CLEAN to continue"
                    + " without them");
        }
        var snapshot = commands.snapshot();
        boolean behind = store.appliedIndex() < snapshot.index();
        boolean differs =
                store.appliedIndex() == snapshot.index() && !store.image().equals(snapshot.image());
        if (behind || differs) {
            store.reset(snapshot.index(), snapshot.image());
        }
        long from = store.appliedIndex();
        commands.replay(from, (index, command) -> store.apply(index, events(index, store.image(), command)));
        LOG.atInfo()
                .addKeyValue("snapshot", snapshot.index())
                .addKeyValue("replayed", store.appliedIndex() - from)
                .addKeyValue("topics", store.image().topics().size())
                .log("metadata loaded");
    }

    private static List<MetadataEvent> events(long index, MetadataImage image, MetadataCommand command)
            throws IOException {
        return switch (MetadataMachine.decide(image, command)) {
            case Decision.Accepted(var events) -> events;
            case Decision.Rejected(var rejection) ->
                throw new IOException("command " + index + " was accepted before but is rejected now: "
                        + rejection.message() + "; this version of takhin can't read this directory");
        };
    }
}
