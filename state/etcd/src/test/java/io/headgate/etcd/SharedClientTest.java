package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.store.Bytes;
import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import io.headgate.testkit.SilentRelay;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests several stores of one {@link SharedEtcdClient}. */
@Tag("slow")
class SharedClientTest {
    private static final Bytes KEY = Bytes.of("key");
    private static final Duration TTL = Duration.ofSeconds(10);

    private static SharedEtcdClient client(int port) throws IOException {
        return new SharedEtcdClient(
                List.of(URI.create("http://127.0.0.1:" + port)), /* tls= */ null, /* login= */ null);
    }

    @Test
    void closingAStoreEndsOnlyItsOwnWatchesAndLeases() throws Exception {
        try (var server = EphemeralServer.start();
                var client = client(server.address().getPort());
                Store staying = client.open(Await.LIMIT)) {
            Store leaving = client.open(Await.LIMIT);
            LeaseHold kept = staying.lease(TTL);
            leaving.put(KEY, KEY, leaving.lease(TTL).id());
            Subscription ended = leaving.watch(WatchRequest.of(KeyRange.of(KEY), 0));
            Subscription open = staying.watch(WatchRequest.of(KeyRange.of(KEY), 0));

            leaving.close();

            assertThat(((Watch.Polled.Events) ended.next()).events()).isEmpty();
            assertThat(((Watch.Polled.Events) open.next()).events())
                    .singleElement()
                    .isInstanceOf(Event.Delete.class);
            assertThat(staying.put(KEY, KEY, kept.id())).isPositive();
            assertThatThrownBy(() -> leaving.lease(TTL)).isInstanceOf(Unavailable.class);
        }
    }

    @Test
    void anOpenStoreKeepsItsWatchAndLeaseWhenAllMembersAreReplaced() throws Exception {
        try (var server = EphemeralServer.start();
                var first = new SilentRelay(server.address());
                var client = client(first.port());
                Store store = client.open(Await.LIMIT)) {
            LeaseHold lease = store.lease(TTL);
            Subscription watch = store.watch(WatchRequest.of(KeyRange.of(KEY), 0));

            client.useMembers(
                    List.of(URI.create("http://127.0.0.1:" + server.address().getPort())));
            closeEarly(first);

            assertThat(store.put(KEY, KEY, lease.id())).isPositive();
            assertThat(((Watch.Polled.Events) watch.next()).events())
                    .singleElement()
                    .isInstanceOf(Event.Put.class);
        }
    }

    private static void closeEarly(AutoCloseable resource) throws Exception {
        resource.close();
    }

    /** The throttled response would take six times the TTL. */
    @Test
    @Tag("exhaustive")
    void aLeaseIsRenewedWhileAnotherStoreReceivesALargeRange() throws Exception {
        try (var server = EphemeralServer.start();
                var relay = new SilentRelay(server.address());
                var client = client(relay.port());
                Store reader = client.open(Duration.ofMinutes(5));
                Store holder = client.open(Await.LIMIT);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 60; i++) {
                reader.put(Bytes.of("large/" + i), Bytes.wrap(new byte[1 << 20]));
            }
            LeaseHold lease = holder.lease(TTL);
            long expiryNanos = System.nanoTime() + lease.leftNanos();
            relay.throttle(1 << 20);
            var range = threads.submit(() -> reader.range(KeyRange.prefix(Bytes.of("large/")), 0));

            Await.until("a renewal", () -> {
                assertThat(lease.isHeld()).isTrue();
                return System.nanoTime() + lease.leftNanos() - expiryNanos > TimeUnit.SECONDS.toNanos(1);
            });

            assertThat(range).isNotDone();
            relay.throttle(Long.MAX_VALUE);
            assertThat(range.get()).hasSize(60);
        }
    }
}
