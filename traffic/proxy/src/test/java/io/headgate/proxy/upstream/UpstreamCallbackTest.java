package io.headgate.proxy.upstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.balance.EndpointOutcome;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.HttpConnectionFactory;
import io.headgate.proxy.exchange.EndpointSelector;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.message.WebSocketHandshake;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.Http2ProxyFixture;
import io.headgate.proxy.testing.NettyHttp1Endpoint;
import io.headgate.proxy.worker.ProxyWorker;
import io.headgate.testkit.FreePorts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests requests that do not come from a client: a pool's connections serve any {@link UpstreamCallback}. */
@EnabledOnOs(OS.LINUX)
class UpstreamCallbackTest {
    private final Http2Endpoint http2 = Http2Endpoint.clearText();
    private final NettyHttp1Endpoint http1 = new NettyHttp1Endpoint();
    private final Http2ProxyFixture settings = new Http2ProxyFixture();
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, IoTransport.AUTO.ioHandlerFactory());
    private final SharedPools pools = new SharedPools(_ -> {});
    private final ProxyWorker worker = new ProxyWorker(
            /* index= */ 0,
            group.next(),
            IoTransport.AUTO.resolve(),
            _ -> {},
            new FileDescriptorGuard(FileDescriptorGuard.allowed(), _ -> {}),
            pools,
            new SharedResources(SharedResources.BASE_HEAP_BYTES),
            HttpConnectionFactory::new,
            /* randomSeed= */ 1);

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
        settings.close();
        http1.close();
        http2.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void anEndpointAnswersWhoeverCallsOnOneConnection(Pool.Protocol protocol) throws Exception {
        settings.protocol = protocol;
        InetSocketAddress endpoint = protocol == Pool.Protocol.HTTP2 ? http2.address() : http1.address();
        adopt(settings.pool(endpoint));
        assertThat(send("first")).isEqualTo("200 first");
        assertThat(send("second")).isEqualTo("200 second");
        EndpointStats stats = stats(endpoint);
        assertThat(stats.connects()).isEqualTo(1);
        assertThat(stats.requests()).isEqualTo(2);
        assertThat(stats.inFlight()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void aCallerIsToldThatThereIsNoConnection(Pool.Protocol protocol) throws Exception {
        settings.protocol = protocol;
        InetSocketAddress nobody = FreePorts.nextAddress();
        adopt(settings.pool(nobody));
        assertThatThrownBy(() -> send("event")).hasMessageContaining("CONNECT");
        assertThat(stats(nobody).inFlight()).isZero();
    }

    private void adopt(Pool pool) throws Exception {
        pools.adopt(List.of(pool));
        group.submit(() -> worker.adopt(new ProxySnapshot(/* revision= */ 1, List.of(), List.of(pool))))
                .get();
    }

    private EndpointStats stats(InetSocketAddress endpoint) throws Exception {
        var total = new ProxyStats();
        group.submit(() -> worker.addTo(total)).get();
        pools.addTo(total);
        return total.endpoint("pool", "127.0.0.1:" + endpoint.getPort());
    }

    private String send(String event) throws Exception {
        Sender sender = new Sender(event);
        worker.loop().execute(sender::begin);
        return sender.answer.get(20, TimeUnit.SECONDS);
    }

    /** Sends one event to any endpoint of the pool. Confined to the worker's loop, but for the answer. */
    private final class Sender implements UpstreamCallback {
        private final String event;
        private final EndpointSelector choice = new EndpointSelector(worker);
        private final StringBuilder text = new StringBuilder();
        final CompletableFuture<String> answer = new CompletableFuture<>();

        Sender(String event) {
            this.event = event;
        }

        void begin() {
            choice.begin(Objects.requireNonNull(worker.findPool("pool")));
            assertThat(choice.next(System.nanoTime())).isNotNegative();
            choice.upstream().acquire(this);
        }

        @Override
        public void attach(UpstreamStream back) {
            String head = "POST /echo HTTP/1.1\r\nhost: events\r\ncontent-length: " + event.length() + "\r\n\r\n";
            back.sendHead(Unpooled.copiedBuffer(head, ISO_8859_1), /* end= */ false);
            back.sendData(Unpooled.copiedBuffer(event, ISO_8859_1));
            back.sendEnd(null);
            back.flush();
        }

        @Override
        public void responseHead(ResponseHead response, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
            text.append(response.status()).append(' ').append(in.toString(bodyFrom, bodyLength, ISO_8859_1));
            if (end) {
                responseEnd(null);
            }
        }

        @Override
        public void responseData(ByteBuf data) {
            text.append(data.toString(ISO_8859_1));
            data.release();
        }

        @Override
        public void responseEnd(@Nullable Trailers trailers) {
            choice.end(EndpointOutcome.SUCCESS, /* headLatencyNanos= */ 1, System.nanoTime());
            answer.complete(text.toString());
        }

        @Override
        public void attemptFailed(AttemptFailure failure) {
            choice.end(EndpointOutcome.CONNECT_FAILURE, /* headLatencyNanos= */ 0, System.nanoTime());
            answer.completeExceptionally(new IllegalStateException(failure.name()));
        }

        @Override
        public RequestMethod method() {
            return RequestMethod.POST;
        }

        @Override
        public @Nullable WebSocketHandshake webSocket() {
            return null;
        }

        @Override
        public boolean upgradeRequested() {
            return false;
        }

        @Override
        public boolean wantsNewConnection() {
            return false;
        }

        @Override
        public boolean rawRequest() {
            return false;
        }

        @Override
        public boolean encodeRequestChunks() {
            return false;
        }

        @Override
        public boolean rawResponse() {
            return false;
        }

        @Override
        public void connecting(UpstreamStream back) {}

        @Override
        public void waiting(ConnectionPool upstream) {}

        @Override
        public void upstreamWritable() {}

        @Override
        public void flushResponse() {}
    }
}
