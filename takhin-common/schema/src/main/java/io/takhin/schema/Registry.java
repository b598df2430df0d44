package io.takhin.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The HTTP API of a schema registry. */
final class Registry {

    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int READ_TIMEOUT_MS = 10_000;
    private static final int REPLY_BYTES_MAX = 16 << 20;

    private final URI address;
    private final @Nullable String login;
    private final ObjectMapper json = new ObjectMapper();

    /**
     * A schema.
     *
     * @param type AVRO, PROTOBUF or JSON
     * @param text the schema; for PROTOBUF a FileDescriptorProto in base64
     * @param references the schemas it uses
     */
    record Schema(String type, String text, List<Reference> references) {}

    /**
     * A reference to another schema.
     *
     * @param name its name in the referring schema
     */
    record Reference(String name, String subject, int version) {}

    Registry(URI address, @Nullable String login) {
        this.address = address;
        this.login = login;
    }

    Schema schema(int id) {
        return schema("schemas/ids/" + id + "?format=", "schema " + id);
    }

    /** The schema that another one refers to. */
    Schema schema(Reference reference) {
        var subject = URLEncoder.encode(reference.subject(), StandardCharsets.UTF_8);
        return schema(
                "subjects/" + subject + "/versions/" + reference.version() + "?format=",
                "version " + reference.version() + " of subject " + reference.subject());
    }

    /**
     * Fetches a schema. The serialized form is requested only for Protobuf; registries ignore or refuse that request
     * for other types.
     */
    private Schema schema(String path, String what) {
        var plain = get(path, what);
        var type = plain.path("schemaType").asText("AVRO");
        var reply = type.equals("PROTOBUF") ? get(path + "serialized", what) : plain;
        var references = new ArrayList<Reference>();
        for (var reference : reply.path("references")) {
            references.add(new Reference(
                    reference.path("name").asText(),
                    reference.path("subject").asText(),
                    reference.path("version").asInt()));
        }
        return new Schema(type, reply.path("schema").asText(), references);
    }

    private JsonNode get(String path, String what) {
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
            try {
                return answer(connection, what);
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.UNREACHABLE, "schema registry " + address + ": " + e.getMessage(), e);
        }
    }

    private JsonNode answer(HttpURLConnection connection, String what) throws IOException {
        int status = connection.getResponseCode();
        switch (status) {
            case HttpURLConnection.HTTP_OK -> {
                try (var in = connection.getInputStream()) {
                    var bytes = in.readNBytes(REPLY_BYTES_MAX + 1);
                    if (bytes.length > REPLY_BYTES_MAX) {
                        throw new IOException(what + " is larger than " + (REPLY_BYTES_MAX >> 20) + " MiB");
                    }
                    return json.readTree(bytes);
                }
            }
            case HttpURLConnection.HTTP_NOT_FOUND ->
                throw TakhinException.of(ErrorCode.NOT_FOUND, what + " is not in the schema registry " + address);
            case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN ->
                throw TakhinException.of(
                                ErrorCode.UNAUTHENTICATED, "the schema registry " + address + " requires a login")
                        .withHint("set TAKHIN_SCHEMA_REGISTRY_LOGIN to USER:PASSWORD");
            default -> throw new IOException("status " + status + " for " + what);
        }
    }
}
