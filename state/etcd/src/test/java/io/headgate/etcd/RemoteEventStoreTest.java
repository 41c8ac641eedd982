package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.BytesValue;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.store.Unavailable;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RemoteEventStoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static RemoteEventStore.Endpoint at(InetSocketAddress address) {
        return () -> EtcdConnection.to(address.getHostString(), address.getPort(), /* tls= */ null);
    }

    @Test
    void aCommandThatMayHaveArrivedIsNotRepeatedButAQueryIs() throws IOException {
        var calls = new AtomicInteger();
        InetSocketAddress address = FreePorts.nextAddress();
        Server failing = NettyServerBuilder.forAddress(address)
                .addService(ServerServiceDefinition.builder(EventsService.NAME)
                        .addMethod(EventsService.CALL, (call, _) -> {
                            // The third call ends the client's attempts.
                            call.close(
                                    calls.incrementAndGet() < 3 ? Status.UNAVAILABLE : Status.UNIMPLEMENTED,
                                    new Metadata());
                            return new ServerCall.Listener<BytesValue>() {};
                        })
                        .build())
                .build()
                .start();
        try (var store = new RemoteEventStore(List.of(at(FreePorts.nextAddress()), at(address)), TIMEOUT)) {
            assertThatThrownBy(store.submit(new EventCommand.Reclaim())::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            Unavailable.class,
                            failure -> assertThat(failure.definite()).isFalse());
            assertThat(calls).hasValue(1);

            assertThatThrownBy(store.query(new EventQuery.ReadUsage())::join)
                    .hasCauseInstanceOf(EventStoreRejection.class);
            assertThat(calls).hasValue(3);
        } finally {
            failing.shutdownNow();
        }
    }

    @Test
    @Tag("system-store")
    void etcdIsReportedAsUnsupported(@TempDir Path folder) throws Exception {
        try (RealEtcd etcd = RealEtcd.start(folder);
                var store = new RemoteEventStore(List.of(at(etcd.address())), TIMEOUT)) {
            assertThatThrownBy(store.submit(new EventCommand.Reclaim())::join)
                    .cause()
                    .hasMessageContaining("it is etcd")
                    .isInstanceOfSatisfying(
                            EventStoreRejection.class,
                            rejection ->
                                    assertThat(rejection.reason()).isEqualTo(EventStoreRejection.Reason.UNSUPPORTED));
        }
    }
}
