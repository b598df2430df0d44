package io.takhin.daemon.registry.rest;

import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.registry.api.Permissions;
import io.takhin.daemon.registry.api.Subjects;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.SchemaJson;
import io.takhin.daemon.registry.core.VersionId;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A request with the permissions of its sender. Methods throw a {@link RegistryException} for an invalid parameter or a
 * missing permission.
 *
 * @param arguments the decoded segments of the path that the route leaves open
 */
record Call(SchemaApi.Request request, List<String> arguments, AccessControl access) {

    /** The subject in the path; {@link RegistryImage#GLOBAL} if the path has none. */
    String subject() {
        return arguments.isEmpty() ? RegistryImage.GLOBAL : Subjects.orGlobal(arguments.getFirst());
    }

    /** The subject and the version in the path. */
    VersionId version() {
        var text = arguments.get(1);
        int number = text.equals("latest") ? VersionId.LATEST : number(text, 0);
        if (number < 1 && number != VersionId.LATEST) {
            throw Code.INVALID_VERSION.because("The specified version '" + text + "' is not a valid version id."
                    + " Allowed values are between [1, 2^31-1] and the string \"latest\"");
        }
        return new VersionId(subject(), number);
    }

    static int number(String text, int otherwise) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    /** A parameter of the query; empty if it is missing. */
    String parameter(String name) {
        for (var pair : request.query().split("&", -1)) {
            if (pair.startsWith(name + "=")) {
                return decoded(pair.substring(name.length() + 1));
            }
        }
        return "";
    }

    boolean flag(String name) {
        return parameter(name).equalsIgnoreCase("true");
    }

    static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw Code.BAD_REQUEST.because("The URL has an invalid percent-encoding.");
        }
    }

    /** Applies the parameters {@code offset} and {@code limit}. */
    <T> Stream<T> page(Stream<T> all) {
        int limit = number(parameter("limit"), -1);
        return all.skip(Math.max(0, number(parameter("offset"), 0))).limit(limit < 0 ? Long.MAX_VALUE : limit);
    }

    JsonNode body() {
        return SchemaJson.parse(request.body().isBlank() ? "{}" : request.body());
    }

    Permissions permissions() {
        return new Permissions(access, request.caller());
    }
}
