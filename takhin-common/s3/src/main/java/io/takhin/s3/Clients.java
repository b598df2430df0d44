package io.takhin.s3;

import java.util.Objects;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Configures Amazon's client, so that it also works with other servers. */
final class Clients {

    private Clients() {}

    /**
     * Does not connect. Credentials come from the SDK's whole default chain: the environment, web identity, the
     * profiles in {@code ~/.aws} with their roles and single sign-on, and the role of the container or machine.
     */
    static S3Client create(Bucket bucket, Limits limits) {
        var client = S3Client.builder()
                .httpClient(http(limits))
                .region(region(bucket))
                .credentialsProvider(credentials())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                // Servers other than Amazon's may not support the newer checksums. Backup objects contain their own
                // checksum.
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

    /**
     * The default chain tries the next source if one fails. If the environment asks for a role, that would silently use
     * the role of the machine instead, so the chain ends at the source that is asked for.
     */
    private static AwsCredentialsProvider credentials() {
        if (SdkSystemSetting.AWS_ACCESS_KEY_ID.getStringValue().isEmpty()) {
            if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()) {
                return WebIdentityTokenFileCredentialsProvider.create();
            }
            var profile = ProfileFile.defaultProfileFile()
                    .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow());
            if (profile.flatMap(found -> found.property(ProfileProperty.ROLE_ARN))
                    .isPresent()) {
                return ProfileCredentialsProvider.create();
            }
        }
        return DefaultCredentialsProvider.builder().build();
    }

    private static SdkHttpClient http(Limits limits) {
        var trusted = Certificates.ofEnvironment();
        var http = UrlConnectionHttpClient.builder()
                .connectionTimeout(limits.idle())
                .socketTimeout(limits.idle());
        trusted.ifPresent(http::tlsTrustManagersProvider);
        return http.build();
    }

    /**
     * The region of the URL or of the environment, or else us-east-1. A wrong default is harmless: Amazon's servers
     * redirect to the right region, and other servers ignore the region.
     */
    private static Region region(Bucket bucket) {
        var name = bucket.region() != null
                ? bucket.region()
                : SdkSystemSetting.AWS_REGION.getStringValue().orElse(Region.US_EAST_1.id());
        return Region.of(Objects.requireNonNull(name));
    }
}
