package io.takhin.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * Amazon's HTTP client, with request bodies written in large parts. That client copies 4 KiB at a time, which doubles
 * the number of TLS records and system calls: an upload takes half as much CPU time again. Thread-safe.
 *
 * @param idle the timeout for connecting and for each read
 */
record LargeWrites(Duration idle, SSLSocketFactory tls) implements SdkHttpClient {

    private static final int WRITE_BYTES = 128 << 10;

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        var connection = open(request.httpRequest().getUri());
        var withoutBody = HttpExecuteRequest.builder().request(request.httpRequest());
        var prepared = UrlConnectionHttpClient.create(_ -> connection).prepareRequest(withoutBody.build());
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                var body = request.contentStreamProvider();
                if (body.isPresent()) {
                    write(body.get().newStream(), connection);
                }
                return prepared.call();
            }

            @Override
            public void abort() {
                prepared.abort();
            }
        };
    }

    private HttpURLConnection open(URI uri) {
        try {
            var connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setConnectTimeout((int) idle.toMillis());
            connection.setReadTimeout((int) idle.toMillis());
            if (connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(tls);
            }
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(InputStream body, HttpURLConnection connection) throws IOException {
        connection.setDoOutput(true);
        OutputStream out;
        try {
            out = connection.getOutputStream();
        } catch (ProtocolException _) {
            // The server has refused the request instead of answering "100 Continue". The response says why.
            return;
        }
        var buffer = new byte[WRITE_BYTES];
        for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
            out.write(buffer, 0, count);
        }
    }

    @Override
    public void close() {
        // Java keeps idle connections for all clients, and closes them after some seconds.
    }
}
