package io.takhin.daemon.admin.access;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.group.ConsumerGroupDelete;
import io.takhin.common.admin.schema.SchemaDelete;
import io.takhin.common.admin.schema.SchemaImport;
import io.takhin.common.admin.schema.SchemaRegister;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.TokenCreate;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.json.RecordShape;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.port.security.Caller;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes changes to the audit log: the method, and what it changed. For most methods that is the first field of the
 * request.
 */
public final class ChangeRecord {

    /** The result for one of several resources. */
    private record Result(
            String resource, Change change, @Nullable AdminError error) {
        Applied applied() {
            return change != Change.UNCHANGED ? Applied.YES : error == null ? Applied.NO : error.applied();
        }
    }

    private ChangeRecord() {}

    /** Records a change that was made. Ignores dry runs and requests that changed nothing. */
    public static void made(AuditTrail audit, Caller caller, String method, Record request, Record reply) {
        if (isDryRun(request)) {
            return;
        }
        switch (reply) {
            case TopicDelete.Reply deleted ->
                write(
                        audit,
                        caller,
                        method,
                        deleted.topics().stream()
                                .map(topic -> new Result(topic.name(), topic.change(), topic.error()))
                                .toList());
            case ConsumerGroupDelete.Reply deleted ->
                write(
                        audit,
                        caller,
                        method,
                        deleted.groups().stream()
                                .map(group -> new Result(group.name(), group.change(), group.error()))
                                .toList());
            case SchemaRegister.Reply registered ->
                write(
                        audit,
                        caller,
                        method,
                        registered.results().stream()
                                .map(result -> new Result(text(result), result.change(), null))
                                .toList());
            case SchemaDelete.Reply deleted ->
                write(
                        audit,
                        caller,
                        deleted.permanent() ? method + "-permanently" : method,
                        deleted.versions().stream()
                                .map(each -> "subject " + each.subject() + ": version " + each.version())
                                .toList(),
                        Applied.YES);
            case TokenCreate.Reply token -> write(audit, caller, method, List.of(token.user()), Applied.YES);
            case AclAlter.Reply acls ->
                write(
                        audit,
                        caller,
                        method,
                        Stream.concat(
                                        acls.added().stream().map(acl -> "added: " + acl.text()),
                                        acls.removed().stream().map(acl -> "removed: " + acl.text()))
                                .toList(),
                        Applied.YES);
            default -> {
                if (RecordShape.member(reply, "change") != Change.UNCHANGED) {
                    write(audit, caller, method, resources(request), Applied.YES);
                }
            }
        }
    }

    private static String text(SchemaRegister.Result result) {
        return (result.subject().isEmpty() ? "all subjects" : "subject " + result.subject())
                + (result.change() == Change.CREATED ? ": version " + result.version() + ", id " + result.id() : "")
                + (result.compatibility() == null ? "" : ": level " + result.compatibility());
    }

    /** Records a change whose outcome is unknown. */
    public static void unknown(AuditTrail audit, Caller caller, String method, Record request) {
        if (!isDryRun(request)) {
            write(audit, caller, method, resources(request), Applied.UNKNOWN);
        }
    }

    private static void write(AuditTrail audit, Caller caller, String method, List<Result> results) {
        for (var applied : List.of(Applied.YES, Applied.UNKNOWN)) {
            var resources = results.stream()
                    .filter(result -> result.applied() == applied)
                    .map(Result::resource)
                    .toList();
            write(audit, caller, method, resources, applied);
        }
    }

    private static void write(AuditTrail audit, Caller caller, String method, List<String> resources, Applied applied) {
        if (!resources.isEmpty()) {
            audit.changed(caller, method, resources, applied);
        }
    }

    private static boolean isDryRun(Record request) {
        return Boolean.TRUE.equals(RecordShape.member(request, "dryRun"));
    }

    private static List<String> resources(Record request) {
        if (request instanceof ClusterRecoverPartition.Request recovery) {
            return List.of(recovery.topic() + "-" + recovery.partition());
        }
        if (request instanceof ClusterRecover.Request(var _, var accepted) && accepted != null) {
            return List.of("without nodes " + accepted.lostNodes());
        }
        if (request instanceof SchemaRegister.Request register) {
            return register.entries().stream()
                    .map(entry -> "subject " + entry.subject())
                    .toList();
        }
        if (request instanceof SchemaImport.Request imported) {
            return List.of(imported.versions().size() + " versions and "
                    + imported.levels().size() + " levels");
        }
        var components = RecordShape.of(request.getClass()).components();
        if (components.isEmpty()) {
            return List.of("");
        }
        return switch (components.getFirst().of(request)) {
            case null -> List.of("");
            case Collection<?> all -> all.stream().map(String::valueOf).toList();
            case Enum<?> constant -> List.of(RecordShape.enumName(constant));
            case Object value -> List.of(value.toString());
        };
    }
}
