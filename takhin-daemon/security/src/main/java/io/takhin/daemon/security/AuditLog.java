package io.takhin.daemon.security;

import io.takhin.common.error.Applied;
import io.takhin.common.json.RecordShape;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.port.security.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes security events to the logger {@code takhin.audit}. Quotes and control characters in values from clients are
 * escaped, so that no client can forge a line or a value.
 *
 * <p>Each change is logged, up to {@value #CHANGE_CHARS_MAX} characters for a request. Refusals, failed logins and
 * changes of offsets are limited by {@link RepeatedEvents}.
 */
public final class AuditLog implements AuditTrail {

    private static final Logger LOG = LoggerFactory.getLogger("takhin.audit");

    private static final String NOBODY = "-";

    /** Clients can send names of a megabyte, and the events of a minute are kept. */
    private static final int VALUE_CHARS_MAX = 300;

    private static final int LINE_CHARS_MAX = 2000;
    private static final int CHANGE_CHARS_MAX = 64_000;

    /** An event; those with equal values are repetitions. */
    record Event(String name, String principal, String address, String operation, String resource, String result) {}

    private final AtomicLong denied = new AtomicLong();
    private final AtomicLong failedLogins = new AtomicLong();
    private final RepeatedEvents repeated;
    private final RepeatedEvents offsetChanges;

    public AuditLog() {
        this(
                CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES),
                CompletableFuture.delayedExecutor(1, TimeUnit.HOURS));
    }

    /** {@code afterAMinute} runs each task a minute later, {@code afterAnHour} an hour later. */
    AuditLog(Executor afterAMinute, Executor afterAnHour) {
        repeated = new RepeatedEvents(afterAMinute, AuditLog::log);
        offsetChanges = new RepeatedEvents(afterAnHour, AuditLog::log);
    }

    void denied(Caller caller, Operation operation, ResourceType type, String name, boolean enforced) {
        denied.incrementAndGet();
        repeated.add(new Event(
                enforced ? "denied" : "would deny",
                shortened(caller.principal()),
                caller.address().getHostAddress(),
                RecordShape.enumName(operation),
                RecordShape.enumName(type) + " " + shortened(name),
                enforced ? "refused" : "allowed"));
    }

    @Override
    public void loginFailed(String address, String reason) {
        failedLogins.incrementAndGet();
        repeated.add(new Event("login failed", NOBODY, address, "login", shortened(reason), "refused"));
    }

    @Override
    public void changed(Caller caller, String operation, List<String> resources, Applied applied) {
        var result = result(applied);
        int chars = 0;
        var line = new StringBuilder();
        for (int i = 0; i < resources.size(); i++) {
            var resource = shortened(resources.get(i));
            chars += resource.length();
            if (chars > CHANGE_CHARS_MAX) {
                line.append(", and ").append(resources.size() - i).append(" more");
                break;
            }
            if (!line.isEmpty() && line.length() + resource.length() > LINE_CHARS_MAX) {
                changed(caller, operation, line.toString(), result);
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : ", ").append(resource);
        }
        changed(caller, operation, line.toString(), result);
    }

    private static void changed(Caller caller, String operation, String resources, String result) {
        log(change(caller, operation, resources, result), 1);
    }

    @Override
    public void offsetsChanged(Caller caller, String operation, String group, Applied applied) {
        offsetChanges.add(change(caller, operation, shortened(group), result(applied)));
    }

    private static Event change(Caller caller, String operation, String resources, String result) {
        var address = caller.address().getHostAddress();
        return new Event("changed", shortened(caller.principal()), address, operation, resources, result);
    }

    private static String result(Applied applied) {
        return applied == Applied.UNKNOWN ? "unknown" : "done";
    }

    @Override
    public long deniedTotal() {
        return denied.get();
    }

    @Override
    public long failedLoginsTotal() {
        return failedLogins.get();
    }

    private static String shortened(String value) {
        return value.length() <= VALUE_CHARS_MAX ? value : value.substring(0, VALUE_CHARS_MAX) + "…";
    }

    private static void log(Event event, long times) {
        LOG.atInfo()
                .addKeyValue("principal", escaped(event.principal))
                .addKeyValue("address", escaped(event.address))
                .addKeyValue("operation", escaped(event.operation))
                .addKeyValue("resource", escaped(event.resource))
                .addKeyValue("result", event.result)
                .addKeyValue("times", times)
                .log(event.name);
    }

    private static String escaped(String text) {
        var safe = new StringBuilder();
        text.chars().forEach(c -> {
            if (Character.isISOControl(c) || c == '"' || c == '\\') {
                safe.append("\\u%04x".formatted(c));
            } else {
                safe.append((char) c);
            }
        });
        return safe.toString();
    }
}
