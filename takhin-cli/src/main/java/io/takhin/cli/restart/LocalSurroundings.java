package io.takhin.cli.restart;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.user.RestartFile;
import io.takhin.common.Pause;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The console of a command, and the journal in the user's directory. */
record LocalSurroundings(Invocation invocation, RestartFile file) implements Surroundings {

    /** The journal of an earlier run. One that can't be read only costs restarts, so it is ignored. */
    Optional<Journal> stored() {
        try {
            return read();
        } catch (JsonFormatException e) {
            invocation.warn("the journal of an earlier restart is damaged, so all nodes are restarted");
            return Optional.empty();
        }
    }

    private Optional<Journal> read() {
        return file.read().map(bytes -> RecordJson.read(bytes, Journal.class, RecordJson.Unknown.IGNORE));
    }

    @Override
    public void save(Journal journal) {
        file.write(new String(RecordJson.toBytes(journal), StandardCharsets.UTF_8) + "\n");
    }

    @Override
    public boolean hasJournal() {
        try {
            return read().isPresent();
        } catch (JsonFormatException _) {
            return false;
        }
    }

    @Override
    public void note(String line) {
        invocation.note(line);
    }

    @Override
    public void confirmOutage(String outage) throws InterruptedException {
        invocation.warn(outage);
        invocation.confirm("Restart anyway?");
    }

    @Override
    public long nowMs() {
        return invocation.console().clock().millis();
    }

    @Override
    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(invocation.console().nanoTime().getAsLong());
    }

    @Override
    public void pause(Duration time) throws InterruptedException {
        Pause.of(time);
    }
}
