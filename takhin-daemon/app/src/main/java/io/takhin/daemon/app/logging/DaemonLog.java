package io.takhin.daemon.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.takhin.common.config.LoggingConfig;
import io.takhin.common.config.LoggingConfig.Format;
import io.takhin.daemon.kafka.coordinator.MissedDeletions;
import io.takhin.daemon.kafka.coordinator.StateLoader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures logging from the daemon's configuration instead of a file. */
public final class DaemonLog {

    private static final String PATTERN =
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%replace( %kvp){'^ $',''} [%thread]%n%ex";

    private DaemonLog() {}

    /**
     * Starts to log to a stream.
     *
     * @param terminal whether the stream is a terminal; selects the format for {@code auto}
     * @param journal whether systemd's journal receives the stream
     * @return the last lines, kept in memory
     */
    public static RecentLog configure(LoggingConfig config, boolean terminal, boolean journal, PrintStream out) {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        boolean json = config.format() == Format.JSON || (config.format() == Format.AUTO && !terminal);
        var encoder = json ? json(context) : text(context);
        var appender = new OutputStreamAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setName("stderr");
        appender.setEncoder(journal ? new JournalEncoder(encoder) : encoder);
        appender.setOutputStream(out);
        appender.start();
        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        var level = Level.valueOf(config.level().name());
        // Operators do not need the lifecycle messages of libraries.
        root.setLevel(level.isGreaterOrEqual(Level.INFO) && !level.isGreaterOrEqual(Level.WARN) ? Level.WARN : level);
        context.getLogger("io.takhin").setLevel(level);
        context.getLogger("takhin.audit").setLevel(Level.INFO);
        if (level.isGreaterOrEqual(Level.INFO)) {
            appender.addFilter(new WithoutEarlyRequests());
            appender.addFilter(new WithoutMissedDeletions());
            appender.addFilter(new WithoutFailedLoads());
            // These log an error for each lock of a former leader, and for each request about a missing share group.
            context.getLogger("kafka.server.share.SharePartition").setLevel(Level.OFF);
            context.getLogger("com.networknt").setLevel(Level.OFF); // reports clients' schemas and records
            context.getLogger("org.apache.kafka.coordinator.share.ShareCoordinatorShard")
                    .setLevel(Level.OFF);
        }
        root.addAppender(appender);
        // Netty and gRPC inside Ratis use java.util.logging, which would print lines in its own format.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        var recent = new RecentLog(encoder);
        recent.setContext(context);
        recent.setName("recent");
        appender.getCopyOfAttachedFiltersList().forEach(recent::addFilter);
        recent.start();
        root.addAppender(recent);
        return recent;
    }

    /**
     * Disables logging until it is configured. By default the library logs everything to standard output, which is
     * reserved for the program's output. Commands without a daemon report failures themselves, each on one line, and
     * have no log. Must be called before other threads start.
     */
    public static void hold() {
        // If the command used client libraries before, logging is disabled already.
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
        }
    }

    private static Encoder<ILoggingEvent> json(LoggerContext context) {
        var encoder = new JsonLineEncoder();
        encoder.setContext(context);
        encoder.start();
        return encoder;
    }

    private static Encoder<ILoggingEvent> text(LoggerContext context) {
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setPattern(PATTERN);
        encoder.start();
        return encoder;
    }

    /**
     * Drops the error that Kafka's coordinators log for a shard that is unavailable when a topic is deleted. The shard
     * catches up when it is next loaded.
     */
    static final class WithoutMissedDeletions extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            if (!event.getLoggerName().startsWith("org.apache.kafka.coordinator.")
                    || !event.getMessage().contains("deleted topics")) {
                return FilterReply.NEUTRAL;
            }
            return event.getThrowableProxy() instanceof ThrowableProxy cause
                            && MissedDeletions.isTransient(cause.getThrowable())
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }
    }

    /**
     * Drops the error that Kafka's coordinators log for each failed attempt to load a shard. The loader logs when the
     * failures begin, change and end.
     */
    static final class WithoutFailedLoads extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            return event.getLoggerName().startsWith("org.apache.kafka.coordinator.")
                            && event.getThrowableProxy() instanceof ThrowableProxy cause
                            && StateLoader.isLoadFailure(cause.getThrowable())
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }
    }

    /**
     * Drops the error that Ratis logs for each request to a replica that is starting or closing. The sender just
     * retries.
     */
    static final class WithoutEarlyRequests extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            var cause = event.getThrowableProxy();
            return cause != null
                            && event.getLoggerName().startsWith("org.apache.ratis.")
                            && (cause.getClassName().endsWith(".ServerNotReadyException") || isClosedLog(event, cause))
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }

        /** Whether the Raft log was closed after the request had passed the check of the replica's state. */
        private static boolean isClosedLog(ILoggingEvent event, IThrowableProxy cause) {
            return event.getMessage().contains("Failed appendEntries")
                    && String.valueOf(cause.getMessage()).contains("is expected to be opened");
        }
    }
}
