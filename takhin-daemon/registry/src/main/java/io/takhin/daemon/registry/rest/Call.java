package io.takhin.daemon.registry.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.takhin.common.config.Limit;
import io.takhin.common.json.RecordShape;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.SchemaJson;
import io.takhin.daemon.registry.core.SchemaRecord;
import io.takhin.daemon.registry.core.VersionId;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * A request with the permissions of its sender. Methods throw a {@link RegistryException} for an invalid parameter or a
 * missing permission.
 *
 * @param arguments the decoded segments of the path that the route leaves open
 */
record Call(SchemaApi.Request request, List<String> arguments, AccessControl access) {

    @Limit(of = "Characters of a subject's name", value = "refused with HTTP status 422")
    private static final int SUBJECT_CHARS_MAX = 1000;

    private static final String DEFAULT_CONTEXT = ":.:";

    /** The subject in the path; {@link RegistryImage#GLOBAL} if the path has none. */
    String subject() {
        if (arguments.isEmpty() || arguments.getFirst().equals(DEFAULT_CONTEXT)) {
            return RegistryImage.GLOBAL;
        }
        var name = withoutContext(arguments.getFirst());
        if (name.isEmpty() || name.length() > SUBJECT_CHARS_MAX || name.chars().anyMatch(Character::isISOControl)) {
            throw Code.INVALID_SUBJECT.because(
                    "The name of a subject has 1 to " + SUBJECT_CHARS_MAX + " characters, and no control characters.");
        }
        return name;
    }

    /** Removes the prefix for the default context or for all contexts, and refuses any other context. */
    static String withoutContext(String name) {
        if (name.startsWith(DEFAULT_CONTEXT) || name.startsWith(":*:")) {
            return name.substring(DEFAULT_CONTEXT.length());
        }
        if (name.startsWith(SchemaRecord.CONTEXT_PREFIX)) {
            throw unsupported("contexts");
        }
        return name;
    }

    static RegistryException unsupported(String feature) {
        return Code.UNSUPPORTED.because("This schema registry does not support " + feature + ".");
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

    /** Whether the sender may read a subject. Producers look schemas up, so the permission to write includes this. */
    boolean shows(String subject) {
        return !access.active()
                || access.shows(request.caller(), Operation.READ, ResourceType.SUBJECT, subject)
                || access.shows(request.caller(), Operation.WRITE, ResourceType.SUBJECT, subject);
    }

    /** Requires the permission to read a subject, and returns the subject. The global settings need only a login. */
    String readable(String subject) {
        if (subject.equals(RegistryImage.GLOBAL)) {
            requireLogin();
        } else if (!shows(subject)) {
            require(Operation.READ, subject);
        }
        return subject;
    }

    /** Requires a user, unless anonymous clients may use some subject. */
    void requireLogin() {
        if (isAnonymous()
                && access.active()
                && !access.allowsAny(request.caller(), Operation.READ, ResourceType.SUBJECT)
                && !access.allowsAny(request.caller(), Operation.WRITE, ResourceType.SUBJECT)) {
            throw unauthenticated();
        }
    }

    /** Requires a permission on a subject, or on the cluster for {@link RegistryImage#GLOBAL}. Returns the subject. */
    String require(Operation operation, String subject) {
        boolean global = subject.equals(RegistryImage.GLOBAL);
        if (access.active()
                && !access.allows(
                        request.caller(),
                        operation,
                        global ? ResourceType.CLUSTER : ResourceType.SUBJECT,
                        global ? Acl.CLUSTER_NAME : subject)) {
            throw isAnonymous()
                    ? unauthenticated()
                    : Code.FORBIDDEN.because(
                            request.caller().principal() + " is not allowed: " + RecordShape.enumName(operation)
                                    + " on " + (global ? "the cluster" : "subject " + subject));
        }
        return subject;
    }

    private boolean isAnonymous() {
        return request.caller().principal().equals(Caller.ANONYMOUS);
    }

    private static RegistryException unauthenticated() {
        return Code.UNAUTHENTICATED.because("This cluster requires a login: send a user and password, or a token.");
    }
}
