package io.takhin.common.store;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.ServiceLoader;

/** Opens stores by their URLs. */
public final class ObjectStores {

    private ObjectStores() {}

    /** Opens buckets; implemented by the module takhin-s3, which is loaded as a service when a URL needs it. */
    public interface Buckets {

        /**
         * Opens a bucket.
         *
         * @param url a URL with the scheme s3 and without user info
         * @throws TakhinException with USAGE if anything else in it is invalid
         */
        ObjectStore open(URI url);
    }

    /**
     * Opens a store without connecting to it: {@code file:///DIRECTORY} or
     * {@code s3://BUCKET/PREFIX?endpoint=URL&region=REGION}. A missing directory or bucket is not created.
     *
     * @throws TakhinException with USAGE if the URL is invalid
     */
    public static ObjectStore open(String url) {
        var uri = parsed(url);
        return switch (String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT)) {
            case "file" -> new FileStore(directory(uri));
            case "s3" ->
                ServiceLoader.load(Buckets.class)
                        .findFirst()
                        .orElseThrow(() -> invalid("can't open \"" + url + "\": this package has no takhin-s3"))
                        .open(uri);
            default -> throw invalid(expected(url));
        };
    }

    /** Opens a directory as a store. It is not created. */
    public static ObjectStore open(Path directory) {
        return new FileStore(directory.toAbsolutePath());
    }

    private static URI parsed(String url) {
        // This is checked first, because other error messages quote the URL, and must not show a password.
        if (url.contains("@")) {
            throw invalid("invalid URL: it must not have credentials, which come from the environment or ~/.aws");
        }
        try {
            return new URI(url);
        } catch (URISyntaxException e) {
            throw invalid(expected(url));
        }
    }

    private static Path directory(URI url) {
        var host = url.getRawAuthority();
        var path = url.getPath();
        if (host != null || path == null || url.getRawQuery() != null || url.getRawFragment() != null) {
            throw invalid(expected(url.toString()));
        }
        return Path.of(path);
    }

    private static String expected(String url) {
        return "invalid URL \"" + url + "\": expected s3://BUCKET/PREFIX or file:///DIRECTORY";
    }

    private static TakhinException invalid(String message) {
        return TakhinException.of(ErrorCode.USAGE, message);
    }
}
