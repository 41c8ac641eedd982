package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.Subscription;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.SilentRelay;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a client of three addresses of one server. The first is always silent, and the second becomes so. */
@Tag("slow")
@Timeout(120)
class SilentMemberTest {
    private static final Bytes KEY = Bytes.of("key");

    /** Less than gRPC's pings need to detect a silent member. */
    private static final Duration TIMEOUT = Duration.ofSeconds(14);

    private final EphemeralServer server;
    private final SilentRelay lost;
    private final SilentRelay used;
    private final int sparePort = FreePorts.nextAddress().getPort();
    private final SilentRelay spare;
    private final EtcdStore store;

    SilentMemberTest() throws IOException {
        server = EphemeralServer.start();
        lost = new SilentRelay(server.address());
        lost.silence();
        used = new SilentRelay(server.address());
        store = connect(TIMEOUT, lost.port(), used.port(), sparePort);
        spare = new SilentRelay(sparePort, server.address());
    }

    @AfterEach
    void close() {
        store.close();
        lost.close();
        used.close();
        spare.close();
        server.close();
    }

    @Test
    void aWatchAndACommitMoveToAnotherMember() throws Exception {
        Subscription watch = watchAfterFirstValue();
        used.silence();

        store.put(KEY, Bytes.of("second"), /* lease= */ 0);

        assertThat(nextValue(watch)).isEqualTo("second");
        assertThat(store.get(KEY).orElseThrow().version()).isEqualTo(2);
    }

    @Test
    @Tag("exhaustive")
    void theWatchOfAnIdleClientMoves() throws Exception {
        Subscription watch = watchAfterFirstValue();
        used.silence();

        try (var writer = connect(Await.LIMIT, sparePort)) {
            writer.put(KEY, Bytes.of("second"), /* lease= */ 0);
        }

        assertThat(nextValue(watch)).isEqualTo("second");
    }

    @Test
    void aCommitThatNeedsAMarkerLeaseMoves() {
        used.silence();

        store.put(KEY, Bytes.of("first"), /* lease= */ 0);

        assertThat(store.get(KEY).orElseThrow().version()).isEqualTo(1);
    }

    @Test
    void aLeaseIsGrantedByAnotherMember() {
        used.silence();

        assertThat(store.lease(Await.LIMIT).isHeld()).isTrue();
    }

    @Test
    void aDeleteAvoidsTheSilentMember() {
        store.put(KEY, Bytes.of("first"), /* lease= */ 0);
        used.silence();

        assertThat(store.delete(KeyRange.of(KEY))).isEqualTo(1);
    }

    @Test
    @Tag("exhaustive")
    void connectingFailsIfNoMemberResponds() {
        int closed = FreePorts.nextAddress().getPort();

        assertThatThrownBy(() -> connect(Duration.ofSeconds(3), lost.port(), closed))
                .isInstanceOf(Unavailable.class)
                .hasMessageContainingAll(closed + " responded within 3 s", "Connection refused");
    }

    private Subscription watchAfterFirstValue() throws InterruptedException {
        long revision = store.put(KEY, Bytes.of("first"), /* lease= */ 0);
        Subscription watch = store.watch(WatchRequest.of(KeyRange.of(KEY), revision));
        assertThat(nextValue(watch)).isEqualTo("first");
        return watch;
    }

    private static String nextValue(Subscription watch) throws InterruptedException {
        return ((Watch.Polled.Events) watch.next())
                .events()
                .getFirst()
                .current()
                .value()
                .text();
    }

    private static EtcdStore connect(Duration timeout, int... ports) throws IOException {
        return EtcdStore.connect(
                IntStream.of(ports)
                        .mapToObj(port -> URI.create("http://127.0.0.1:" + port))
                        .toList(),
                /* tls= */ null,
                timeout);
    }
}
