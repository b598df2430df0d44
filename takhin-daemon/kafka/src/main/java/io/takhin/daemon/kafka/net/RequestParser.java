package io.takhin.daemon.kafka.net;

import io.takhin.common.config.Limit;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.protocol.BoundedReadable;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Parses frames into requests. Checks all declared sizes against the limits before allocating memory. */
public record RequestParser(
        ListenerLimits limits, SecurityProtocol protocol, ListenerName listener, ApiRegistry registry) {

    /** A header has about ten bytes and a client id of at most 32 KiB. */
    @Limit(of = "Header of a Kafka request", value = "the connection is closed")
    private static final int HEADER_BYTES_MAX = 64 << 10;

    /** Parses the header. The buffer's position is then after it. Throws InvalidRequestException if it is invalid. */
    public static RequestHeader header(ByteBuffer frame) {
        int limit = frame.limit();
        frame.limit(Math.min(limit, frame.position() + HEADER_BYTES_MAX));
        try {
            return RequestHeader.parse(frame);
        } finally {
            frame.limit(limit);
        }
    }

    /**
     * Parses the request after its header.
     *
     * @throws InvalidRequestException if a limit is exceeded, the API or version is not supported, or the request is
     *     malformed
     */
    ParsedRequest parse(RequestHeader header, ByteBuffer frame, KafkaChannel channel) {
        var readable = new BoundedReadable(frame, limits.maxRequestFields());
        var request = request(header, frame, readable);
        return new ParsedRequest(
                context(header, channel), request, readable.fields(), header.apiKey() == ApiKeys.PRODUCE);
    }

    /** Maximum number of fields in a frame with this many remaining bytes. */
    int fieldsMax(int bytes) {
        return Math.min(bytes, limits.maxRequestFields());
    }

    /**
     * Parses the body of a request from another node, with the default limit on fields. The caller has checked that its
     * API is served.
     *
     * @throws InvalidRequestException if the request has too many fields or is malformed
     */
    public static AbstractRequest fromNode(RequestHeader header, ByteBuffer frame) {
        return body(header, frame, new BoundedReadable(frame, ListenerLimits.DEFAULT.maxRequestFields()));
    }

    /** Parses only the body; throws as {@link #parse}. */
    AbstractRequest request(RequestHeader header, ByteBuffer frame, BoundedReadable readable) {
        boolean newerApiVersions = isNewerApiVersions(header);
        if (!newerApiVersions && !registry.serves(header.apiKey(), header.apiVersion())) {
            throw new InvalidRequestException(
                    header.apiKey() + " version " + header.apiVersion() + " is not supported");
        }
        if (header.apiKey() != ApiKeys.PRODUCE && frame.remaining() > limits.smallRequestBytesMax()) {
            throw new InvalidRequestException(header.apiKey() + " of " + frame.remaining()
                    + " bytes exceeds the limit of " + limits.smallRequestBytesMax());
        }
        return newerApiVersions
                ? new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0, header.apiVersion())
                : body(header, frame, readable);
    }

    private static boolean isNewerApiVersions(RequestHeader header) {
        return header.apiKey() == ApiKeys.API_VERSIONS && !header.isApiVersionSupported();
    }

    private static AbstractRequest body(RequestHeader header, ByteBuffer frame, BoundedReadable readable) {
        try {
            KeyCollisions.check(header.apiKey(), header.apiVersion(), frame, readable.remaining());
            return AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), readable).request;
        } catch (RuntimeException e) {
            // The codec throws various exceptions for malformed data.
            throw new InvalidRequestException(header.apiKey() + " version " + header.apiVersion() + ": " + e, e);
        }
    }

    private RequestContext context(RequestHeader header, KafkaChannel channel) {
        var client = channel.channelMetadataRegistry().clientInformation();
        return new RequestContext(
                header,
                channel.id(),
                channel.socketAddress(),
                Optional.of(channel.socketPort()),
                channel.principal(),
                listener,
                protocol,
                client == null ? ClientInformation.EMPTY : client,
                false,
                channel.principalSerde());
    }
}
