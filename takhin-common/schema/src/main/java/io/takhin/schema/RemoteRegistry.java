package io.takhin.schema;

import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Json;
import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaId;
import io.takhin.common.schema.SchemaReference;
import io.takhin.common.schema.SchemaSource;
import io.takhin.common.schema.SchemaType;
import io.takhin.common.schema.SchemaVersion;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The REST API of a schema registry. */
final class RemoteRegistry implements SchemaSource.Remote {

    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int READ_TIMEOUT_MS = 10_000;
    private static final int REPLY_BYTES_MAX = 16 << 20;

    private final URI address;
    private final @Nullable String login;
    private final JsonMapper json = new JsonMapper(Json.settings().build());

    RemoteRegistry(URI address, @Nullable String login) {
        this.address = address;
        this.login = login;
    }

    @Override
    public SchemaVersion schema(SchemaId id) {
        var path = id.guid() == null ? "schemas/ids/" + id.number() : "schemas/guids/" + id.guid();
        return version(get(path, id.text()), "", id.number(), false);
    }

    @Override
    public SchemaVersion version(String subject, int number) {
        var reply = number < 1
                ? get(path(subject) + "/latest", "subject " + subject)
                : get(path(subject) + "/" + number + "?deleted=true", "version " + number + " of subject " + subject);
        return version(
                reply, subject, reply.path("id").asInt(0), reply.path("deleted").asBoolean(false));
    }

    @Override
    public List<String> subjects() {
        return list(get("subjects?deleted=true", "the list of subjects"))
                .map(each -> each.asString(""))
                .toList();
    }

    /** Not all registries say in a version whether it is deleted. */
    @Override
    public List<SchemaVersion> versions(String subject) {
        var live = find(path(subject)).stream()
                .flatMap(this::list)
                .map(each -> each.asInt(0))
                .collect(Collectors.toSet());
        return list(get(path(subject) + "?deleted=true", "subject " + subject))
                .map(each -> each.asInt(0))
                .map(number -> {
                    var reply = get(
                            path(subject) + "/" + number + "?deleted=true",
                            "version " + number + " of subject " + subject);
                    return version(reply, subject, reply.path("id").asInt(0), !live.contains(number));
                })
                .toList();
    }

    @Override
    public Optional<Compatibility> compatibility(String subject) {
        return find(subject.isEmpty() ? "config" : "config/" + encoded(subject))
                .map(config -> config.path("compatibilityLevel").asString(""))
                .flatMap(name -> constant(Compatibility.values(), name));
    }

    @Override
    public int highestId(int known) {
        return find("schemas/ids/" + known + "?fetchMaxId=true")
                .map(reply -> reply.path("maxId").asInt(0))
                .orElse(0);
    }

    private static <E extends Enum<E>> Optional<E> constant(E[] all, String name) {
        return Arrays.stream(all)
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }

    private Stream<JsonNode> list(JsonNode reply) {
        if (!reply.isArray()) {
            throw failed("it does not answer as a schema registry", null);
        }
        return reply.valueStream();
    }

    private SchemaVersion version(JsonNode reply, String subject, int id, boolean deleted) {
        var type = reply.path("schemaType").asString("");
        if (!reply.path("schema").isString()) {
            throw failed("it does not answer as a schema registry", null);
        }
        return new SchemaVersion(
                subject,
                reply.path("version").asInt(0),
                id,
                reply.path("guid").stringValue(null),
                constant(SchemaType.values(), type.isEmpty() ? "AVRO" : type)
                        .orElseThrow(() -> TakhinException.of(
                                ErrorCode.BAD_DATA, "schema " + id + " has the unknown type " + type)),
                reply.get("schema").asString(""),
                reply.path("references")
                        .valueStream()
                        .map(each -> new SchemaReference(
                                each.path("name").asString(""),
                                each.path("subject").asString(""),
                                each.path("version").asInt(0)))
                        .toList(),
                deleted,
                reply.path("metadata").isObject() ? reply.get("metadata").toString() : null,
                reply.path("ruleSet").isObject() ? reply.get("ruleSet").toString() : null);
    }

    private static String path(String subject) {
        return "subjects/" + encoded(subject) + "/versions";
    }

    private static String encoded(String subject) {
        return URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private JsonNode get(String path, String what) {
        return find(path)
                .orElseThrow(() ->
                        TakhinException.of(ErrorCode.NOT_FOUND, what + " is not in the schema registry " + address));
    }

    private Optional<JsonNode> find(String path) {
        var base = address.toString();
        var uri = URI.create(base.endsWith("/") ? base + path : base + "/" + path);
        try {
            var connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
            connection.setReadTimeout(READ_TIMEOUT_MS);
            // Redirects are not followed, because the credentials are meant only for this address.
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
            if (login != null) {
                var encoded = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
                connection.setRequestProperty("Authorization", "Basic " + encoded);
            }
            int status = connection.getResponseCode();
            // Closing the stream keeps the connection for the next request.
            try (var in =
                    status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
                return answer(status, in == null ? new byte[0] : in.readNBytes(REPLY_BYTES_MAX + 1), path);
            }
        } catch (JacksonException e) {
            throw failed("it does not answer as a schema registry", e);
        } catch (IOException e) {
            throw failed(e instanceof UnknownHostException ? "unknown host" : Causes.text(e), e);
        }
    }

    private Optional<JsonNode> answer(int status, byte[] body, String path) throws IOException {
        if (body.length > REPLY_BYTES_MAX) {
            throw new IOException("/" + path + " is larger than " + (REPLY_BYTES_MAX >> 20) + " MiB");
        }
        return switch (status) {
            case HttpURLConnection.HTTP_OK -> Optional.of(json.readTree(body));
            case HttpURLConnection.HTTP_NOT_FOUND -> Optional.empty();
            case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN ->
                throw TakhinException.of(
                                ErrorCode.UNAUTHENTICATED,
                                "the schema registry " + address
                                        + (login == null
                                                ? " requires a login"
                                                : " refuses /" + path + " for this login"))
                        .withHint("set TAKHIN_SCHEMA_REGISTRY_LOGIN to USER:PASSWORD");
            default -> throw new IOException("status " + status + " for /" + path);
        };
    }

    private TakhinException failed(String problem, @Nullable Exception cause) {
        var message = "schema registry " + address + ": " + problem;
        return cause == null
                ? TakhinException.of(ErrorCode.UNREACHABLE, message)
                : TakhinException.of(ErrorCode.UNREACHABLE, message, cause);
    }
}
