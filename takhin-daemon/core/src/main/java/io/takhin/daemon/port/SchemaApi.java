package io.takhin.daemon.port;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.port.security.Caller;
import java.nio.charset.StandardCharsets;

/** The REST API of the schema registry, for a listener that has authenticated the sender. Thread-safe. */
public interface SchemaApi {

    /**
     * An HTTP request.
     *
     * @param path as it was sent, with its percent-encoding
     * @param query the same, without the question mark
     */
    record Request(String method, String path, String query, String body, Caller caller) {}

    /** An HTTP response. The body is JSON, except for the text of a Protobuf schema. */
    record Response(int status, String body) {

        /** An error in the form of Confluent's API. */
        public static Response error(int status, int code, String message) {
            var quoted = new String(RecordJson.toBytes(message), StandardCharsets.UTF_8);
            return new Response(status, "{\"error_code\":" + code + ",\"message\":" + quoted + "}");
        }
    }

    /** Checks the sender's permissions and answers. Blocks for at most half a minute. */
    Response handle(Request request);
}
