package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.Operation;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Checks the behaviour of a subscription when the member that it uses is unhealthy. */
class EtcdSubscriptionTest {
    private static final String BROKEN = "a stream breaks";
    private static final String PAUSED = "a pause";

    private final List<String> seen = new ArrayList<>();

    @Test
    void aStreamThatBreaksAtOnceIsBegunAgainAfterAPauseEachTime() throws Exception {
        try (var server = EphemeralServer.start()) {
            server.member()
                    .submit(new Command.Execute(Operation.Put.of(Bytes.of("a"), Bytes.of("1"))))
                    .join();
            ManagedChannel channel = NettyChannelBuilder.forAddress(server.address())
                    .usePlaintext()
                    .build();
            try (var subscription = new EtcdSubscription(
                    new EtcdCalls(
                            new AuthenticatedChannel(ClientInterceptors.intercept(channel, new Ill(3)), null, null),
                            Duration.ofSeconds(30)),
                    WatchRequest.of(KeyRange.ALL, 1),
                    /* from= */ 1,
                    closed -> {},
                    () -> seen.add(PAUSED))) {
                assertThat(((Watch.Polled.Events) subscription.next()).events())
                        .singleElement()
                        .isInstanceOf(Event.Put.class);
                assertThat(seen).containsExactly(BROKEN, PAUSED, BROKEN, PAUSED, BROKEN, PAUSED);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** gRPC releases the buffers of undelivered messages before it reports the end of their call. */
    @Test
    void aClosedStreamIsReadToItsEnd() throws Exception {
        var trailers = new AtomicReference<Metadata>();
        try (var server = EphemeralServer.start()) {
            server.member()
                    .submit(new Command.Execute(Operation.Put.of(Bytes.of("a"), Bytes.of("1"))))
                    .join();
            ManagedChannel channel = NettyChannelBuilder.forAddress(server.address())
                    .usePlaintext()
                    .intercept(MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
                    .build();
            try {
                var calls = new EtcdCalls(new AuthenticatedChannel(channel, null, null), Await.LIMIT);
                var subscription =
                        new EtcdSubscription(calls, WatchRequest.of(KeyRange.ALL, 1), /* from= */ 1, _ -> {});
                assertThat(((Watch.Polled.Events) subscription.next()).events()).hasSize(1);

                subscription.close();

                Await.until("the call has ended", () -> trailers.get() != null);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Ends the first streams as soon as they begin. */
    private final class Ill implements ClientInterceptor {
        private int left;

        Ill(int streams) {
            left = streams;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            ClientCall<Q, R> call = next.newCall(method, options);
            if (left == 0) {
                return call;
            }
            left--;
            seen.add(BROKEN);
            return new SimpleForwardingClientCall<>(call) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(listener, headers);
                    cancel("the member is ill", Status.UNAVAILABLE.asException());
                }
            };
        }
    }
}
