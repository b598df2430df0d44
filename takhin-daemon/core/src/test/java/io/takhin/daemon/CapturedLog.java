package io.takhin.daemon;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Captures what a test logs from {@code INFO} on. Sets the levels itself, because code under test can configure the
 * logging of the process, and tests share a process. For the same reason only the test's own thread is captured: a
 * timer that an earlier test has left behind, such as that of an audit log, can log a minute later.
 */
public final class CapturedLog implements BeforeEachCallback, AfterEachCallback {

    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    private final List<Logger> loggers;

    public CapturedLog(String... loggers) {
        this.loggers = Stream.of(loggers)
                .map(name -> (Logger) LoggerFactory.getLogger(name))
                .toList();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        var test = Thread.currentThread();
        events.addFilter(new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent event) {
                return Thread.currentThread() == test ? FilterReply.NEUTRAL : FilterReply.DENY;
            }
        });
        events.start();
        for (var logger : loggers) {
            logger.setLevel(Level.INFO);
            logger.addAppender(events);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        for (var logger : loggers) {
            logger.detachAppender(events);
            logger.setLevel(null);
        }
    }

    /** The events so far, the oldest first. */
    public List<ILoggingEvent> events() {
        return List.copyOf(events.list);
    }
}
