package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RangeResponse;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.LeaseHold;
import io.headgate.store.Subscription;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.SilentRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a client whose only endpoint is a relay that acts as a load balancer. */
@Tag("slow")
@Timeout(120)
class SilentEndpointTest {
    private static final Bytes KEY = Bytes.of("key");
    private static final Duration TTL = Duration.ofSeconds(10);

    @Test
    void aLeaseAndAWatchSurviveASilentConnection() throws Exception {
        try (var server = EphemeralServer.start()) {
            assertLeaseAndWatchSurvive(server.address());
        }
    }

    @Test
    @Tag("exhaustive")
    void aLeaseAndAWatchSurviveASilentConnectionToEtcd(@TempDir Path directory) throws Exception {
        try (var etcd = RealEtcd.start(directory)) {
            assertLeaseAndWatchSurvive(etcd.address());
        }
    }

    private static void assertLeaseAndWatchSurvive(InetSocketAddress server) throws Exception {
        try (var relay = new SilentRelay(server);
                var store = connect(relay.port(), Await.LIMIT);
                var direct = connect(server.getPort(), Await.LIMIT)) {
            LeaseHold lease = store.lease(TTL);
            long revision = store.put(KEY, Bytes.of("first"), lease.id());
            Subscription watch = store.watch(WatchRequest.of(KeyRange.of(KEY), revision));
            assertThat(nextValue(watch)).isEqualTo("first");

            relay.relayOnlyNewConnections();
            long expiryNanos = System.nanoTime() + lease.leftNanos();
            direct.put(KEY, Bytes.of("second"), lease.id());

            assertThat(nextValue(watch)).isEqualTo("second");
            assertThat(expiryNanos - System.nanoTime())
                    .as("the watch moves within the lease's TTL, which pings cannot achieve")
                    .isPositive();
            Await.until("a renewal", () -> {
                assertThat(lease.isHeld()).isTrue();
                return System.nanoTime() + lease.leftNanos() - expiryNanos > TimeUnit.SECONDS.toNanos(1);
            });
            assertThat(direct.get(KEY).orElseThrow().lease()).isEqualTo(lease.id());
        }
    }

    @Test
    @Tag("exhaustive")
    void aCommitMovesAlthoughTheFirstNewConnectionIsSilentToo() throws Exception {
        try (var server = EphemeralServer.start();
                var relay = new SilentRelay(server.address());
                // The timeout is less than gRPC's pings need.
                var store = connect(relay.port(), Duration.ofSeconds(14))) {
            store.put(KEY, Bytes.of("first"), /* lease= */ 0);
            relay.silence();
            int before = relay.accepted();

            var commit = CompletableFuture.runAsync(
                    () -> store.put(KEY, Bytes.of("second"), /* lease= */ 0), Thread::startVirtualThread);
            Await.until("a new connection", () -> relay.accepted() > before);
            relay.relayOnlyNewConnections();
            commit.join();

            assertThat(store.get(KEY).orElseThrow().version()).isEqualTo(2);
        }
    }

    @Test
    void aRequestOnASlowConnectionCompletesAfterTheClientHasMoved() throws Exception {
        var resumed = new CompletableFuture<Boolean>();
        try (var server = EphemeralServer.start();
                var relay = new SilentRelay(server.address());
                var channel =
                        new FailoverChannel(List.of(EtcdConnection.to("127.0.0.1", relay.port(), /* tls= */ null)))) {
            assertThat(channel.selector().awaitMember(Await.LIMIT)).isTrue();
            relay.delayOldConnections(resumed);

            Future<RangeResponse> slow = read(channel);
            var later = new ArrayList<Future<RangeResponse>>();
            Await.until("a response on a new connection", () -> {
                later.add(read(channel));
                return later.stream().anyMatch(Future::isDone);
            });
            resumed.complete(true);

            assertThat(slow.get().hasHeader()).isTrue();
        } finally {
            resumed.complete(true);
        }
    }

    private static Future<RangeResponse> read(FailoverChannel channel) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(EtcdMethods.RANGE, CallOptions.DEFAULT),
                EtcdReads.revisionRequest(/* serializable= */ false));
    }

    @Test
    void aStoreWithoutALeaderGetsAtMostOneNewConnectionPerSecond() throws Exception {
        InetSocketAddress address = FreePorts.nextAddress();
        Server leaderless = serveWithoutLeader(address);
        long startNanos = System.nanoTime();
        try (var relay = new SilentRelay(address);
                var store = connect(relay.port(), Duration.ofSeconds(3))) {
            assertThatThrownBy(() -> store.get(KEY)).isInstanceOf(Unavailable.class);

            int connections = relay.accepted();
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
            // Besides the spares: the first connection, and the member that the client settles on.
            assertThat(connections).isBetween(2, 3 + (int) seconds);
        } finally {
            leaderless.shutdownNow();
        }
    }

    @Test
    void aNewHandleDoesNotMoveAClientFromASlowMemberToOneWithoutALeader() throws Exception {
        InetSocketAddress address = FreePorts.nextAddress();
        Server leaderless = serveWithoutLeader(address);
        var resumed = new CompletableFuture<Boolean>();
        try (var server = EphemeralServer.start();
                var relay = new SilentRelay(server.address());
                var channel = new FailoverChannel(List.of(
                        EtcdConnection.to("127.0.0.1", relay.port(), /* tls= */ null),
                        EtcdConnection.to("127.0.0.1", address.getPort(), /* tls= */ null)))) {
            MemberFailover selector = channel.selector();
            Await.until(
                    "the member with a quorum",
                    () -> selector.awaitMember(Await.LIMIT) && selectedMember(selector) == 0);
            relay.delayOldConnections(resumed);

            assertThat(selector.awaitMember(Duration.ofMillis(1500))).isFalse();
            assertThat(selectedMember(selector)).isZero();
        } finally {
            resumed.complete(true);
            leaderless.shutdownNow();
        }
    }

    private static int selectedMember(MemberFailover selector) {
        MemberFailover.TrackedCall call = selector.track(/* isLongLived= */ false, () -> true);
        call.end(/* hasFailed= */ false);
        return call.member();
    }

    private static Server serveWithoutLeader(InetSocketAddress address) throws IOException {
        return NettyServerBuilder.forAddress(address)
                .addService(ServerServiceDefinition.builder("etcdserverpb.KV")
                        .addMethod(EtcdMethods.RANGE, (call, _) -> {
                            call.close(Status.UNAVAILABLE.withDescription(EtcdError.NO_LEADER.text()), new Metadata());
                            return new ServerCall.Listener<RangeRequest>() {};
                        })
                        .build())
                .build()
                .start();
    }

    private static String nextValue(Subscription watch) throws InterruptedException {
        var polled = (Watch.Polled.Events) watch.next();
        return polled.events().getFirst().current().value().text();
    }

    private static EtcdStore connect(int port, Duration timeout) throws IOException {
        return EtcdStore.connect(List.of(URI.create("http://127.0.0.1:" + port)), /* tls= */ null, timeout);
    }
}
