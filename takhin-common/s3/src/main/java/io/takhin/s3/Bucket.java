package io.takhin.s3;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The bucket that an s3 URL names.
 *
 * @param name the bucket's name
 * @param prefix the prefix of all keys; empty or ending with a slash
 * @param endpoint the server; null for Amazon S3
 * @param region the region; null to use the environment's region or a default
 */
record Bucket(
        String name,
        String prefix,
        @Nullable URI endpoint,
        @Nullable String region) {

    /**
     * Parses {@code s3://BUCKET/PREFIX?endpoint=URL&region=REGION}.
     *
     * @throws TakhinException with USAGE if it is invalid
     */
    static Bucket of(URI url) {
        var name = url.getRawAuthority();
        if (name == null || name.contains(":") || url.getRawFragment() != null) {
            throw invalid("expected s3://BUCKET/PREFIX");
        }
        var prefix = url.getPath().replaceAll("^/+|/+$", "");
        URI endpoint = null;
        String region = null;
        var query = url.getRawQuery();
        for (var parameter : query == null ? new String[0] : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            var key = equals < 0 ? parameter : parameter.substring(0, equals);
            var value = URLDecoder.decode(parameter.substring(equals + 1), StandardCharsets.UTF_8);
            switch (key) {
                case "endpoint" -> endpoint = endpoint(value);
                case "region" -> region = region(value);
                // The message omits the value, which could be a password.
                default -> throw invalid("unknown parameter \"" + key + "\": expected endpoint or region");
            }
        }
        return new Bucket(name, prefix.isEmpty() ? "" : prefix + "/", endpoint, region);
    }

    private static URI endpoint(String value) {
        try {
            var endpoint = URI.create(value);
            var scheme = String.valueOf(endpoint.getScheme()).toLowerCase(Locale.ROOT);
            if ((scheme.equals("https") || scheme.equals("http")) && endpoint.getHost() != null) {
                return endpoint;
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw invalid("invalid endpoint \"" + value + "\": expected a URL as https://minio:9000");
    }

    private static String region(String value) {
        if (!value.matches("[A-Za-z0-9-]+")) {
            throw invalid("invalid region \"" + value + "\": expected a name as eu-central-1");
        }
        return value;
    }

    private static TakhinException invalid(String reason) {
        return TakhinException.of(ErrorCode.USAGE, "invalid URL of a bucket: " + reason);
    }

    /** For messages. */
    @Override
    public String toString() {
        return "s3://" + name + "/" + prefix;
    }
}
