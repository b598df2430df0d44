package io.takhin.daemon.registry;

import io.takhin.common.error.Applied;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.registry.rest.RestApi;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The registry of one node, without HTTP. Bodies have single quotes in place of double ones. */
final class RegistryNode implements AccessControl, AuditTrail, AutoCloseable {

    private static final JsonMapper JSON = new JsonMapper();

    final List<String> audited = new ArrayList<>();

    /** Such as {@code READ orders}; null if permissions are not enforced. */
    Set<String> permissions;

    private final SchemaWorker worker = new SchemaWorker(1 << 20);
    private final RestApi api;

    RegistryNode(SchemaLog log, long heapBytesMax, long seed) {
        api = new RestApi(new ReplicatedStore(log, worker, heapBytesMax), this, this, new Random(seed));
    }

    /** A body with a schema, and with further members. */
    static String body(String schema, String more) {
        return "{'schema':'" + schema.replace("'", "\\'") + "'" + (more.isEmpty() ? "" : "," + more) + "}";
    }

    /** Sends a request such as {@code GET /subjects}. */
    SchemaApi.Response send(String line, String body) {
        var parts = line.split("[ ?]", -1);
        var caller = new Caller("User:alice", InetAddress.getLoopbackAddress(), false);
        return api.handle(new SchemaApi.Request(
                parts[0], parts[1], parts.length > 2 ? parts[2] : "", body.replace('\'', '"'), caller));
    }

    JsonNode json(String line, String body) {
        return JSON.readTree(send(line, body).body());
    }

    /** The response with single quotes and without GUIDs, or the code of an error. */
    String call(String line, String body) {
        var response = send(line, body);
        return response.status() == 200
                ? response.body().replace('"', '\'').replaceAll(",'guid':'[^']*'|'guid':'[^']*',", "")
                : "error " + response.body().replaceAll("\\{\"error_code\":(\\d+).*", "$1");
    }

    String call(String line) {
        return call(line, "");
    }

    @Override
    public boolean known() {
        return true;
    }

    @Override
    public boolean active() {
        return permissions != null;
    }

    @Override
    public boolean permits(Caller caller, Operation operation, ResourceType type, String name) {
        return permissions.contains(operation + " " + name);
    }

    @Override
    public boolean allows(Caller caller, Operation operation, ResourceType type, String name) {
        return permits(caller, operation, type, name);
    }

    @Override
    public boolean allowsAny(Caller caller, Operation operation, ResourceType type) {
        return permissions.stream().anyMatch(permission -> permission.startsWith(operation + " "));
    }

    @Override
    public boolean shows(Caller caller, Operation operation, ResourceType type, String name) {
        return permits(caller, operation, type, name);
    }

    @Override
    public void changed(Caller caller, String operation, List<String> resources, Applied applied) {
        audited.add(operation + " " + resources + " " + applied);
    }

    @Override
    public void loginFailed(String address, String reason) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void offsetsChanged(Caller caller, String operation, String group, Applied applied) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long deniedTotal() {
        return 0;
    }

    @Override
    public long failedLoginsTotal() {
        return 0;
    }

    @Override
    public void close() {
        worker.close();
    }
}
