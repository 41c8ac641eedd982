package io.headgate.bench.proxy;

import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import io.headgate.bench.process.BenchFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/**
 * The resource and the load of a scenario in which a subject reads an upload completely before it forwards it.
 *
 * @param chunks of a body of unknown length, which Headgate buffers by default; 0 for a body with a length
 */
record BufferedUpload(int chunks) implements RequestedBody, ProxyLoad {
    private static final String PATH = "/upload";
    private static final int BODY_BYTES = 64 << 10;
    private static final int CONNECTIONS = 64;

    /** Discards the body, and responds with its {@code Content-Length}. */
    static final String BACKEND_LOCATION = "location " + PATH + " { return 200 $content_length; }";

    /** With its default buffer of 16 KiB, nginx would write every body to a file. */
    static final String NGINX_LOCATION =
            "location " + PATH + " { client_body_buffer_size 128k; proxy_pass http://back; }";

    static final String HEADGATE_ROUTE =
            "\n      - { match: { path: { exact: " + PATH + " } }, pool: b, buffer: true }";

    @Override
    public String path() {
        return chunks == 0 ? PATH : PATH + "/chunked";
    }

    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        checkBuffering(URI.create(url));
        return RequestLoad.uploading(URI.create(url), CONNECTIONS, BODY_BYTES, chunks);
    }

    /** Only a subject that buffers can give the backend the length of a chunked body. */
    private static void checkBuffering(URI url) throws IOException {
        var request = HttpRequest.newBuilder(url)
                .POST(HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[BODY_BYTES])))
                .timeout(Duration.ofSeconds(10))
                .build();
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            String length =
                    client.send(request, HttpResponse.BodyHandlers.ofString()).body();
            if (!length.equals(Integer.toString(BODY_BYTES))) {
                throw new BenchFailure(url + " length at the backend: " + length + " (expected: " + BODY_BYTES + ")");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(url + ": interrupted", e);
        }
    }
}
