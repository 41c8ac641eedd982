package io.headgate.apiclient;

import io.headgate.pki.FileReloader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 client whose responses have a size limit and a deadline that lasts from the name lookup to the last byte.
 * It follows no redirects. Thread-safe. Its calls block, so event loops must not make them.
 *
 * <p>A failed request throws {@link HttpCallException}. An interrupt throws {@link InterruptedIOException}, and leaves
 * the flag set.
 */
public final class BlockingHttpClient implements AutoCloseable {
    private final FileReloader.Loader<SSLContext> tlsLoader;
    private final OutboundProxySource proxy;
    private final Set<Option> options;
    private final HttpClientPool clients;

    /** Null before the first HTTPS request. Guarded by {@code this}. */
    private @Nullable SSLContext tls;

    /** A departure from the defaults. */
    public enum Option {
        /**
         * Reuses idle connections, at the risk that a POST fails on one that the server has just closed. Without it, an
         * idle client holds no connection or thread, and need not be closed.
         */
        KEEP_ALIVE,
        /** Obeys JVM properties such as {@code https.proxyHost} while the node has no outbound proxy. */
        JVM_PROXY
    }

    /** A request. An empty body stands for none. Its string form omits everything that may hold a secret. */
    public record Request(String method, URI url, Map<String, String> headers, String body) {
        /** Returns a GET that accepts any media type. Some firewalls reject a request without {@code Accept}. */
        public static Request get(URI url) {
            return new Request("GET", url, Map.of("Accept", "*/*"), "");
        }

        @Override
        public String toString() {
            return method + " " + url.getHost();
        }
    }

    /** A response with any status. Its body may hold tokens, and is not part of its string form. */
    public record Response(int status, String body) {
        @Override
        public String toString() {
            return "status " + status;
        }
    }

    /** A response with any status and a binary body. A header that it lacks is empty. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record BinaryResponse(int status, String contentType, String retryAfter, byte[] body) {}

    /** @param tls called for the first HTTPS request, so plain HTTP works on a machine without CA certificates */
    public BlockingHttpClient(
            FileReloader.Loader<SSLContext> tls,
            Duration connectTimeout,
            OutboundProxySource proxy,
            Option... options) {
        this.tlsLoader = tls;
        this.proxy = proxy;
        this.options = Set.of(options);
        clients = new HttpClientPool(HttpClient.Version.HTTP_1_1, connectTimeout);
    }

    /** Sends a request, and decodes the response's body as UTF-8. */
    public Response send(Request request, Duration timeout, int maxBytes) throws IOException {
        HttpResponse<String> response = exchange(
                build(request),
                timeout,
                BodyHandlers.limiting(BodyHandlers.ofString(StandardCharsets.UTF_8), maxBytes));
        return new Response(response.statusCode(), response.body());
    }

    /** Posts {@code body} without copying it. After a failure, the client may still read it. */
    public BinaryResponse post(URI url, Map<String, String> headers, ByteBuffer body, Duration timeout, int maxBytes)
            throws IOException {
        HttpResponse<byte[]> response = exchange(
                build(url, headers, "POST", BodyPublishers.fromPublisher(inOnePiece(body), body.remaining())),
                timeout,
                BodyHandlers.limiting(BodyHandlers.ofByteArray(), maxBytes));
        return new BinaryResponse(
                response.statusCode(),
                response.headers().firstValue("content-type").orElse(""),
                response.headers().firstValue("retry-after").orElse(""),
                response.body());
    }

    /** The JDK's publisher copies pieces of 16 KiB, and runs a task for each. */
    private static Flow.Publisher<ByteBuffer> inOnePiece(ByteBuffer body) {
        return subscriber -> subscriber.onSubscribe(new Flow.Subscription() {
            private final AtomicBoolean isDone = new AtomicBoolean();

            @Override
            public void request(long count) {
                if (!isDone.getAndSet(true)) {
                    subscriber.onNext(body.duplicate());
                    subscriber.onComplete();
                }
            }

            @Override
            public void cancel() {
                isDone.set(true);
            }
        });
    }

    /** Sends a request that a library has built. The body of the result is in memory. */
    public HttpResponse<InputStream> send(HttpRequest request, Duration timeout, int maxBytes) throws IOException {
        BodyHandler<InputStream> buffered =
                _ -> BodySubscribers.mapping(BodySubscribers.ofByteArray(), ByteArrayInputStream::new);
        return exchange(request, timeout, BodyHandlers.limiting(buffered, maxBytes));
    }

    /** Sends a request, and returns the status without waiting for the body. */
    public int status(Request request, Duration timeout) throws IOException {
        HttpResponse<InputStream> response = exchange(build(request), timeout, BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode();
    }

    private static HttpRequest build(Request request) throws IOException {
        return build(request.url(), request.headers(), request.method(), BodyPublishers.ofString(request.body()));
    }

    private static HttpRequest build(
            URI url, Map<String, String> headers, String method, HttpRequest.BodyPublisher body) throws IOException {
        try {
            HttpRequest.Builder builder = HttpRequest.newBuilder(url).header("User-Agent", "headgate");
            headers.forEach(builder::setHeader);
            if (!method.equals("GET")) {
                builder.method(method, body);
            }
            return builder.build();
        } catch (IllegalArgumentException _) {
            // The JDK's message quotes the header, which may hold a token.
            throw new IOException("the request has an invalid URL or header");
        }
    }

    private <T> HttpResponse<T> exchange(HttpRequest request, Duration timeout, BodyHandler<T> body)
            throws IOException {
        var route = OutboundRoute.to(request.uri(), proxy, options.contains(Option.JVM_PROXY));
        HttpClientPool.Slot slot;
        try {
            slot = clients.acquire(request.uri().getScheme().equalsIgnoreCase("https") ? tls() : null, route);
        } catch (UncheckedIOException e) {
            // The process has no file descriptor left for a selector.
            throw route.explain(e);
        }
        if (slot == null) {
            throw new IOException("the client is closed");
        }
        Future<HttpResponse<T>> pending = null;
        try {
            // The timeout of an HttpRequest would end with the response's headers.
            pending = slot.client().sendAsync(route.authorize(request), body);
            HttpResponse<T> response = pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            route.checkTunnel(response);
            return response;
        } catch (ExecutionException e) {
            throw route.explain(e);
        } catch (TimeoutException _) {
            throw route.explain(new HttpTimeoutException("timed out"));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            if (pending != null) {
                pending.cancel(/* mayInterruptIfRunning= */ true);
            }
            if (!options.contains(Option.KEEP_ALIVE)) {
                // The JDK forbids "Connection: close". Requests that overlap still share a client and its thread.
                slot.retire();
            }
            slot.release();
        }
    }

    private synchronized SSLContext tls() throws IOException {
        if (tls == null) {
            tls = tlsLoader.make();
        }
        return tls;
    }

    /** Aborts the requests in flight. */
    @Override
    public void close() {
        clients.close();
    }
}
