package io.takhin.daemon.cluster.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/**
 * Passes the logs of the nodes to the simulation until it is closed, and fails it for the unchecked exceptions that
 * nodes catch and log. They must not reach the console: a virtual thread that waits for it there holds a lock which its
 * only carrier needs.
 */
final class NodeLogs extends UnsynchronizedAppenderBase<ILoggingEvent> implements AutoCloseable {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.takhin");
    private final Level level = logger.getLevel();
    private final EventLoop loop;

    NodeLogs(EventLoop loop, boolean verbose) {
        this.loop = loop;
        start();
        logger.addAppender(this);
        logger.setAdditive(false);
        logger.setLevel(verbose ? Level.INFO : Level.ERROR);
    }

    @Override
    protected void append(ILoggingEvent event) {
        var cause = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
        var text = event.getFormattedMessage() + " " + Objects.requireNonNullElse(event.getKeyValuePairs(), "")
                + (cause == null ? "" : " " + cause);
        loop.note(text);
        if (event.getLevel() == Level.ERROR && cause instanceof RuntimeException) {
            loop.fail("a node has a bug: " + text, cause);
        }
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setAdditive(true);
        logger.setLevel(level);
    }
}
