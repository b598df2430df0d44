package io.takhin.s3;

import java.util.Objects;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Configures Amazon's client, so that it also works with other servers. */
final class Clients {

    private Clients() {}

    /** Does not connect. Credentials come from the environment, files in {@code ~/.aws} or the machine's role. */
    static S3Client create(Bucket bucket, Limits limits) {
        var client = S3Client.builder()
                .httpClient(http(limits))
                .region(region(bucket))
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                // Other servers may not know the newer checksums. The objects have their own.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .overrideConfiguration(override ->
                        override.apiCallAttemptTimeout(limits.attempt()).apiCallTimeout(limits.total()));
        if (bucket.endpoint() == null) {
            client.crossRegionAccessEnabled(true);
        } else {
            client.endpointOverride(bucket.endpoint()).forcePathStyle(true);
        }
        return client.build();
    }

    private static SdkHttpClient http(Limits limits) {
        var trusted = Certificates.ofEnvironment();
        if (ProxyConfiguration.builder().build().host() == null) {
            return new LargeWrites(limits.idle(), Certificates.sockets(trusted));
        }
        // Only the client's own connections use the proxy of the environment.
        var http = UrlConnectionHttpClient.builder()
                .connectionTimeout(limits.idle())
                .socketTimeout(limits.idle());
        trusted.ifPresent(http::tlsTrustManagersProvider);
        return http.build();
    }

    /** Amazon's servers redirect to the right region, and others ignore it. */
    private static Region region(Bucket bucket) {
        var name = bucket.region() != null
                ? bucket.region()
                : SdkSystemSetting.AWS_REGION.getStringValue().orElse(Region.US_EAST_1.id());
        return Region.of(Objects.requireNonNull(name));
    }
}
