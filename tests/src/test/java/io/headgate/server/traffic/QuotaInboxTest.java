package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.etcd.EtcdStore;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.ratelimit.usage.UsageCounter;
import io.headgate.ratelimit.usage.UsageKey;
import io.headgate.ratelimit.usage.UsagePeriod;
import io.headgate.ratelimit.usage.UsageSeries;
import io.headgate.ratelimit.usage.UsageSyncLoop;
import io.headgate.server.testing.ServedEtcd;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Enough processes to aggregate their counts share a quota through a real etcd. */
@Tag("system-limits")
@Tag("exhaustive")
class QuotaInboxTest {
    private static final int PROCESSES = 30;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final UsagePeriod PERIOD = new UsagePeriod("api", 0, 10_000_000_000L);
    private static final String DATA = "/headgate/usage/data/api/0/10000000000/";
    private static final UsageKey KEY = new UsageKey(1, 1);

    private final List<UsageSyncLoop> loops = new ArrayList<>();
    private final List<UsageSeries> series = new ArrayList<>();
    private long admitted;

    @TempDir
    Path directory;

    @Test
    void everyRequestIsInTheLogAfterAllProcessesHaveShutDown() throws Exception {
        try (ServedEtcd etcd = ServedEtcd.in(directory)) {
            StoreAddress address = timeout ->
                    EtcdStore.connect(List.of(URI.create("http://" + etcd.endpoint())), /* tls= */ null, timeout);
            try (Store store = address.connect(StoreAddress.DEFAULT_TIMEOUT)) {
                for (int i = 0; i < PROCESSES; i++) {
                    start(address);
                }
                Await.until(TIMEOUT, () -> "all processes use the inbox, not just " + values(store, "receipt/"), () -> {
                    series.forEach(this::count);
                    return values(store, "receipt/") == PROCESSES;
                });
                for (int i = 0; i < PROCESSES; i++) {
                    count(series.get(i));
                    loops.get(i).close();
                }
                assertThat(values(store, "inbox/")).isZero();
                start(address);
                assertThat(series.getLast().ledger(0).used(KEY)).isEqualTo(admitted);
            } finally {
                loops.forEach(UsageSyncLoop::close);
            }
        }
    }

    private void start(StoreAddress address) throws IOException {
        var loop = new UsageSyncLoop(
                new TaskSupervisor(),
                address,
                directory.resolve("node" + loops.size()),
                InstantSource.system(),
                _ -> {},
                _ -> {});
        loops.add(loop);
        series.add(loop.open(_ -> PERIOD));
        loop.sync();
    }

    private void count(UsageSeries process) {
        UsageCounter counter = Objects.requireNonNull(process.ledger(0).counter(KEY, 1));
        assertThat(counter.tryReserve(1, Long.MAX_VALUE)).isTrue();
        counter.commit(1);
        admitted++;
    }

    private static int values(Store store, String prefix) {
        return store.range(KeyRange.prefix(Bytes.of(DATA + prefix)), 0).size();
    }
}
