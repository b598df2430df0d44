package io.takhin.daemon.registry.rest;

import io.takhin.common.error.Causes;
import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.registry.api.RegistryStore;
import io.takhin.daemon.registry.api.Subjects;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.SchemaJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Routes the requests of Confluent's REST API. Thread-safe. */
public final class RestApi implements SchemaApi {

    private static final String ANY = "*";

    private record Route(String method, List<String> segments, Function<Call, String> handler) {

        boolean matches(List<String> path) {
            if (path.size() != segments.size()) {
                return false;
            }
            for (int i = 0; i < path.size(); i++) {
                if (!segments.get(i).equals(ANY) && !segments.get(i).equals(path.get(i))) {
                    return false;
                }
            }
            return true;
        }
    }

    private final List<Route> routes = new ArrayList<>();
    private final AccessControl access;

    /**
     * Serves a store.
     *
     * @param random chooses how far ids skip after a restore; only used by the thread that parses schemas
     */
    public RestApi(RegistryStore store, AccessControl access, AuditTrail audit, RandomGenerator random) {
        this.access = access;
        var reads = new Reads(store);
        var changes = new Changes(store, audit, random);
        json("GET", "schemas/ids/*", reads::byId);
        text("GET", "schemas/ids/*/schema", reads::textById);
        json("GET", "schemas/ids/*/subjects", reads::subjectsById);
        json("GET", "schemas/ids/*/versions", reads::versionsById);
        json("GET", "schemas/guids/*", reads::byGuid);
        json("GET", "schemas/types", _ -> strings("JSON", "PROTOBUF", "AVRO"));
        json("GET", "schemas", reads::schemas);
        json("GET", "subjects", reads::subjects);
        json("POST", "subjects/*", reads::lookUp);
        json("DELETE", "subjects/*", changes::deleteSubject);
        json("GET", "subjects/*/versions", reads::versions);
        json("POST", "subjects/*/versions", changes::register);
        json("GET", "subjects/*/versions/*", reads::version);
        json("DELETE", "subjects/*/versions/*", changes::deleteVersion);
        text("GET", "subjects/*/versions/*/schema", reads::text);
        json("GET", "subjects/*/versions/*/referencedby", reads::referencedBy);
        json("POST", "compatibility/subjects/*/versions", reads::compatibility);
        json("POST", "compatibility/subjects/*/versions/*", reads::compatibility);
        for (var subject : List.of("", "/*")) {
            json("GET", "config" + subject, reads::config);
            json("PUT", "config" + subject, changes::setConfig);
            json("DELETE", "config" + subject, changes::deleteConfig);
            json("GET", "mode" + subject, reads::mode);
            json("PUT", "mode" + subject, changes::setMode);
            json("DELETE", "mode" + subject, changes::deleteMode);
        }
        json("GET", "contexts", _ -> strings("."));
        json("GET", "", _ -> SchemaJson.object());
    }

    private void json(String method, String path, Function<Call, JsonNode> handler) {
        text(method, path, call -> handler.apply(call).toString());
    }

    private void text(String method, String path, Function<Call, String> handler) {
        routes.add(new Route(method, segments(path), handler));
    }

    private static JsonNode strings(String... values) {
        var array = JsonNodeFactory.instance.arrayNode();
        Arrays.stream(values).forEach(array::add);
        return array;
    }

    /** Splits before decoding, because subjects may contain slashes. */
    private static List<String> segments(String path) {
        var segments = new ArrayList<String>();
        for (var segment : path.split("/", -1)) {
            if (!segment.isEmpty()) {
                segments.add(segment);
            }
        }
        return segments;
    }

    @Override
    public Response handle(Request request) {
        try {
            return new Response(200, answer(request));
        } catch (RegistryException e) {
            return Response.error(e.code().status(), e.code().number(), Causes.text(e));
        }
    }

    private String answer(Request request) {
        var path = segments(request.path());
        boolean known = false;
        for (var route : routes) {
            if (route.matches(path)) {
                if (route.method.equals(request.method())) {
                    return route.handler.apply(new Call(request, arguments(route, path), access));
                }
                known = true;
            }
        }
        if (known) {
            throw Code.METHOD_NOT_ALLOWED.because("HTTP 405 Method Not Allowed");
        }
        if (!path.isEmpty() && List.of("contexts", "exporters", "dek-registry").contains(path.getFirst())) {
            throw Subjects.unsupported("contexts, exporters or keys for encryption");
        }
        // New clients continue only after exactly this answer to a request for associations.
        throw Code.UNKNOWN_PATH.because("HTTP 404 Not Found");
    }

    private static List<String> arguments(Route route, List<String> path) {
        var arguments = new ArrayList<String>();
        for (int i = 0; i < path.size(); i++) {
            if (route.segments.get(i).equals(ANY)) {
                // Unlike in a query, a plus sign in a path is not a space.
                arguments.add(Call.decoded(path.get(i).replace("+", "%2B")));
            }
        }
        return arguments;
    }
}
