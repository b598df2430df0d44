package io.takhin.daemon.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the priority of each line before it, as systemd's journal expects ({@code sd-daemon(3)}). The journal removes it
 * and can then filter: {@code journalctl -p warning}.
 */
public final class JournalEncoder extends EncoderBase<ILoggingEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(JournalEncoder.class);
    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

    private final Encoder<ILoggingEvent> lines;

    JournalEncoder(Encoder<ILoggingEvent> lines) {
        this.lines = lines;
    }

    /** Whether standard error is a stream to the journal ({@code JOURNAL_STREAM}, {@code systemd.exec(5)}). */
    public static boolean receivesStandardError(Map<String, String> environment) {
        var stream = environment.get("JOURNAL_STREAM");
        if (stream == null) {
            return false;
        }
        try {
            var file = Files.readAttributes(STANDARD_ERROR, "unix:dev,ino");
            return stream.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException | UnsupportedOperationException e) {
            LOG.atDebug().setCause(e).log("the type of standard error is unknown");
            return false;
        }
    }

    @Override
    public byte[] headerBytes() {
        return lines.headerBytes();
    }

    @Override
    public byte[] footerBytes() {
        return lines.footerBytes();
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        var prefix = "<" + priority(event.getLevel()) + ">";
        var text = new String(lines.encode(event), StandardCharsets.UTF_8).stripTrailing();
        return (prefix + text.replace("\n", "\n" + prefix) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** As in syslog (RFC 5424 §6.2.1). */
    private static int priority(Level level) {
        return switch (level.toInt()) {
            case Level.ERROR_INT -> 3;
            case Level.WARN_INT -> 4;
            case Level.INFO_INT -> 6;
            default -> 7;
        };
    }
}
