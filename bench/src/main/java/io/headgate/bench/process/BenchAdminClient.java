package io.headgate.bench.process;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for the admin API of a Headgate process on a loopback port.
 *
 * @param token by which to look; null where anybody may
 */
public record BenchAdminClient(
        HttpClient http, int port, @Nullable String token) implements AutoCloseable {

    public static BenchAdminClient of(int port) {
        return new BenchAdminClient(HttpClient.newHttpClient(), port, /* token= */ null);
    }

    /** One whose token is asked for. */
    public static BenchAdminClient of(int port, String token) {
        return new BenchAdminClient(HttpClient.newHttpClient(), port, token);
    }

    /** Asks for a page and throws it away; packed, as Prometheus asks for it. */
    public void read(String path) throws IOException, InterruptedException {
        send(request(path).header("Accept-Encoding", "gzip").build(), BodyHandlers.discarding());
    }

    /**
     * One value of {@code /metrics}.
     *
     * @param series name and labels, as they stand there
     */
    public double metric(String series) throws IOException, InterruptedException {
        var page = send(request("/metrics").build(), BodyHandlers.ofString()).body();
        return page.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new BenchFailure("/metrics: no " + series + " (expected: one)"));
    }

    /** Changes something by that token. */
    public void post(String path, String token, String body) throws IOException, InterruptedException {
        send(
                request(path)
                        .setHeader("Authorization", "Bearer " + token)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        return token == null ? request : request.setHeader("Authorization", "Bearer " + token);
    }

    private <B> HttpResponse<B> send(HttpRequest request, BodyHandler<B> handler)
            throws IOException, InterruptedException {
        var answer = http.send(request, handler);
        if (answer.statusCode() != 200) {
            throw new BenchFailure(
                    request.uri() + ": " + answer.statusCode() + " " + answer.body() + " (expected: 200)");
        }
        return answer;
    }

    @Override
    public void close() {
        http.close();
    }
}
