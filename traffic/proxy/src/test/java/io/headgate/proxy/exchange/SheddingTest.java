package io.headgate.proxy.exchange;

import static io.headgate.proxy.testing.RunningProxy.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.memory.ShedAction;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestPressure;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends requests through a proxy whose account is held at a level of pressure. A path is the size of its response. */
final class SheddingTest {
    /** More than the sockets' buffers take. */
    private static final int LARGE = 12 << 20;

    private final RunningProxy proxy = new RunningProxy(1);
    private final NodeMemory memory = proxy.proxy().memory();
    private final ScriptedEndpoint endpoint = ScriptedEndpoint.answering(request ->
            ScriptedEndpoint.ok("x".repeat(Integer.parseInt(request.head().split("[ /]+", -1)[1]))));

    SheddingTest() throws IOException {
        proxy.serve(SnapshotBuilder.to(endpoint));
    }

    @AfterEach
    void everythingIsReleased() {
        try {
            TestPressure.set(memory, MemoryPressure.NONE);
            await("the reservations", () -> memory.reservedBytes() == 0);
        } finally {
            proxy.close();
            endpoint.close();
        }
    }

    private static String request(String method, int responseBytes, int bodyBytes) {
        return method + " /" + responseBytes + " HTTP/1.1\r\nHost: a\r\nContent-Length: " + bodyBytes + "\r\n\r\n";
    }

    @ParameterizedTest
    @EnumSource(names = {"NARROW", "SLOW"})
    void largeTransfersStillArriveWhole(MemoryPressure pressure) throws IOException {
        TestPressure.set(memory, pressure);
        assertThat(proxy.exchange(request("PUT", 1 << 20, 1 << 20) + "y".repeat(1 << 20))
                        .body())
                .hasSize(1 << 20);
        assertThat(endpoint.requests().getFirst().body()).hasSize(1 << 20);
        assertThat(proxy.get("/1000000").body()).hasSize(1_000_000);
    }

    @Test
    void onlyLargeTransfersAreRejectedAndOnlyWhileMemoryIsShort() throws IOException {
        TestPressure.set(memory, MemoryPressure.REJECT);
        for (String large : List.of(request("GET", 1_000_000, 0), request("PUT", 1, 1_000_000))) {
            RawHttp1Connection.Message rejection = proxy.exchange(large);
            assertThat(rejection.body()).isEqualTo("503 Service Unavailable: memory\n");
            assertThat(rejection.field("retry-after")).contains("1");
        }
        assertThat(memory.counted(ShedAction.REJECTED_REQUEST)).isEqualTo(2);
        assertThat(proxy.get("/100000").body()).hasSize(100_000);
        assertThat(proxy.exchange(request("POST", 1_000_000, 2) + "ok").body())
                .as("the response to a request that cannot be repeated")
                .hasSize(1_000_000);

        TestPressure.set(memory, MemoryPressure.NONE);
        assertThat(proxy.get("/1000000").body()).hasSize(1_000_000);
    }

    @Test
    void aFullNodeRefusesConnections() throws IOException {
        TestPressure.set(memory, MemoryPressure.FULL);
        try (RawHttp1Connection client = proxy.connect()) {
            assertThat(client.ended()).isTrue();
        }
        assertThat(memory.counted(ShedAction.REFUSED_CONNECTION)).isOne();
    }

    @Test
    void aFullNodeAdmitsOnlyAFewRequestsOfAConnection() throws IOException {
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.roundTrip();
            TestPressure.set(memory, MemoryPressure.FULL);
            for (int id = 1; id <= 9; id += 2) {
                client.headers(id, /* end= */ false, RawHttp2Connection.request("PUT", "/1", "content-length: 1"));
            }

            assertThat(client.over(9).text()).isEqualTo("503 Service Unavailable: memory\n");
            assertThat(memory.counted(ShedAction.REJECTED_REQUEST)).isOne();
        }
    }

    @Test
    @Tag("slow")
    void anIdleHttp2ConnectionIsClosedWithAGoAway() throws IOException {
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.roundTrip();
            TestPressure.set(memory, MemoryPressure.SLOW);

            client.until(() -> !client.goAways.isEmpty());
            assertThat(client.goAways.getFirst().number(4)).as("the error code").isZero();
            assertThat(memory.counted(ShedAction.CLOSED_IDLE)).isPositive();
        }
    }

    @Test
    @Tag("slow")
    void aStalledDownloadIsResetAndLoggedWithTheReason() throws IOException {
        List<String> reasons = new CopyOnWriteArrayList<>();
        proxy.proxy().observeExchanges(exchange -> reasons.add(String.valueOf(exchange.reason())));
        try (RawHttp1Connection client = proxy.connect().send(request("GET", LARGE, 0))) {
            await("the queue", () -> memory.reservedBytes(MemoryUse.QUEUES) > 0);
            TestPressure.set(memory, MemoryPressure.CLOSE);
            await("the end of the request", () -> reasons.contains("memory"));
            assertThatIOException().isThrownBy(client::read);
        }
    }

    @Test
    void aStreamWithoutFlowControlCreditQueuesOnlyALittleUnderPressure() throws IOException {
        TestPressure.set(memory, MemoryPressure.NARROW);
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.get(1, "/" + LARGE);
            client.until(() -> client.stream(1).body.size() == 65_535);
            await("the queue", () -> memory.reservedBytes(MemoryUse.QUEUES) >= 16 << 10);
            client.roundTrip();
            assertThat(memory.reservedBytes(MemoryUse.QUEUES)).isLessThanOrEqualTo(32 << 10);
        }
    }

    @Test
    void anUploadsWindowIsRefilledOnlyALittleUnderPressure() throws IOException {
        TestPressure.set(memory, MemoryPressure.NARROW);
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.headers(1, /* end= */ false, RawHttp2Connection.request("PUT", "/1", "content-length: 100000"));
            for (int i = 0; i < 4; i++) {
                client.data(1, /* end= */ false, new byte[15_000]);
            }
            client.until(() -> client.stream(1).window > 0);
            assertThat(65_535 - 60_000 + client.stream(1).window).isLessThanOrEqualTo(16 << 10);
        }
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(OS.LINUX)
    void aStalledRelayIsResetAndNewOnesAreRefused() throws IOException {
        proxy.proxy().swap(Layer4Snapshot.to(endpoint.address()).tcp());
        try (RawHttp1Connection client = proxy.connect().send(request("GET", LARGE, 0))) {
            await("the queue", () -> memory.reservedBytes(MemoryUse.QUEUES) > 0);
            TestPressure.set(memory, MemoryPressure.CLOSE);
            await("the reset", () -> proxy.listenerStats().disconnects().containsKey(DisconnectReason.MEMORY));
            assertThatIOException().isThrownBy(client::read);
        }
        try (RawHttp1Connection _ = proxy.connect()) {
            await("the refusal", () -> memory.counted(ShedAction.REFUSED_CONNECTION) == 1);
        }
    }
}
