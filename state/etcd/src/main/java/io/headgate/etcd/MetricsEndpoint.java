package io.headgate.etcd;

import io.grpc.Status;
import io.headgate.base.ErrorText;
import io.headgate.grpcjson.GrpcPortExchange;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Serves {@code /metrics}. Each scrape runs on a virtual thread, because its source may read files. Thread-safe. */
final class MetricsEndpoint implements HttpEndpoint {
    private final Semaphore scrapes = new Semaphore(EtcdLimits.CONCURRENT_SCRAPES);

    /** Written by the server's owner after the start, read by the event loops. */
    private volatile @Nullable MetricsSource source;

    void serve(MetricsSource metrics) {
        source = metrics;
    }

    @Override
    public boolean knows(String path) {
        return source != null && path.equals("/metrics");
    }

    @Override
    public List<HttpMethod> methods() {
        return List.of(HttpMethod.GET, HttpMethod.HEAD);
    }

    @Override
    public void answer(GrpcPortExchange exchange, QueryStringDecoder query) {
        if (!scrapes.tryAcquire()) {
            exchange.refuse(Status.RESOURCE_EXHAUSTED.withDescription(
                    "headgate: too many concurrent scrapes (expected: at most " + EtcdLimits.CONCURRENT_SCRAPES + ")"));
            return;
        }
        String accept = exchange.head().headers().get(HttpHeaderNames.ACCEPT);
        Thread.ofVirtual().name("store-metrics").start(() -> scrape(exchange, accept));
    }

    private void scrape(GrpcPortExchange exchange, @Nullable String accept) {
        Runnable respond;
        try {
            var body = new ByteArrayOutputStream();
            String type = Objects.requireNonNull(source).write(accept, body);
            respond = () -> exchange.answer(HttpResponseStatus.OK, type, Unpooled.wrappedBuffer(body.toByteArray()));
        } catch (IOException | RuntimeException failed) {
            respond = () -> exchange.refuse(
                    Status.INTERNAL.withDescription("headgate: the scrape failed: " + ErrorText.of(failed)));
        } finally {
            scrapes.release();
        }
        exchange.loop().execute(respond);
    }
}
