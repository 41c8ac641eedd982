package io.headgate.proxy.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.TestPressure;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WorkerMemoryTest {
    private static final long TICK_NANOS = 100_000_000L;

    private final NodeMemory account = new NodeMemory(1 << 30);
    private final WorkerMemory worker = new WorkerMemory(account, 0);
    private final List<String> closed = new ArrayList<>();
    private long nowNanos;

    private ConnectionMemory open(String name) {
        return worker.open(ConnectionMemory.Kind.HTTPS, () -> closed.add(name));
    }

    private ConnectionMemory busy(String name, int queuedBytes) {
        ConnectionMemory connection = open(name);
        connection.requestStarted();
        connection.addQueued(queuedBytes);
        return connection;
    }

    /** Lets time pass, in which {@code steady} completes a request at each tick. */
    private void run(int seconds, ConnectionMemory steady) {
        for (int i = 0; i < 10 * seconds; i++) {
            steady.requestStarted();
            nowNanos += TICK_NANOS;
            worker.tick(nowNanos);
            steady.requestEnded();
        }
    }

    @Test
    void idleConnectionsGoFirstThenTheNewestTransfersAndASteadyClientStays() {
        ConnectionMemory steady = open("steady");
        busy("WebSocket", 0);
        busy("old download", 1000);
        busy("upload", 0).addUpload(1000, 0);
        busy("new download", 1000);
        open("idle");
        TestPressure.set(account, MemoryPressure.NARROW);
        run(20, steady);
        assertThat(closed).isEmpty();

        TestPressure.set(account, MemoryPressure.REJECT);
        run(20, steady);
        assertThat(closed).containsExactly("idle");

        TestPressure.set(account, MemoryPressure.CLOSE);
        run(20, steady);
        assertThat(closed).containsExactly("idle", "new download", "upload", "old download", "WebSocket");
        assertThat(account.counted(ShedAction.CLOSED_IDLE)).isOne();
        assertThat(account.counted(ShedAction.CLOSED_BUSY)).isEqualTo(4);
    }

    @Test
    void theLoopsOwnDelayDoesNotAgeAConnection() {
        busy("download", 1000);
        TestPressure.set(account, MemoryPressure.CLOSE);
        worker.tick(600 * TICK_NANOS);
        assertThat(closed).isEmpty();
    }

    @Test
    void noMoreIsClosedThanTheExcessRequires() {
        ConnectionMemory steady = open("steady");
        for (int i = 0; i < 100; i++) {
            busy("download " + i, 1_000_000);
        }
        run(2, steady);
        var unused = new MemoryReading.Ceiling(0, 1_000_000_000);
        var process = new MemoryReading.Ceiling(952_500_000, 1_000_000_000);
        for (int i = 0; i < 20; i++) {
            account.update(
                    new MemoryReading(1_000_000_000, /* freeBytes= */ 1_000_000_000, process, unused, unused),
                    nowNanos);
            run(1, steady);
        }
        assertThat(closed).containsExactly("download 99", "download 98", "download 97");
    }

    @Test
    void closingAConnectionReturnsAllThatItsRequestsHave() {
        ConnectionMemory connection = busy("", 5000);
        connection.addUpload(100, 200);
        connection.setBacklog(300);
        worker.tick(TICK_NANOS);
        assertThat(account.reservedBytes(MemoryUse.QUEUES)).isEqualTo(5300);

        connection.release();
        connection.addUpload(-100, -200);
        connection.requestEnded();
        connection.release();
        worker.tick(2 * TICK_NANOS);
        assertThat(MemoryUse.values()).allMatch(use -> account.reservedBytes(use) == 0);
    }

    @Test
    void smallRequestsDoNotTouchTheSharedAccountButABurstDoes() {
        busy("", 0).requestEnded();
        assertThat(account.reservedBytes()).isZero();
        busy("", 1_000_000);
        assertThat(account.reservedBytes()).isGreaterThan(1_000_000);
    }
}
