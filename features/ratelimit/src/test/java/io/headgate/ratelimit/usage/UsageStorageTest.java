package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberStore;
import io.headgate.store.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log in a real store and in a real directory. */
class UsageStorageTest {
    private final EphemeralMember member = new EphemeralMember();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        member.close();
    }

    private UsageStorage open(String kind) {
        return kind.equals("store")
                ? new StoreUsageStorage(timeout -> new MemberStore(member, timeout), new TaskSupervisor())
                : new DirectoryUsageStorage(directory.resolve("quotas"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"store", "directory"})
    void processesShareCountsAndANewOneStartsFromTheCheckpoint(String kind) throws IOException {
        try (UsageStorage storage = open(kind)) {
            List<UsageProcess> two = List.of(new UsageProcess(storage, 1), new UsageProcess(storage, 2));
            for (int round = 0; round < 6; round++) {
                for (int key = 0; key < 4_000; key++) {
                    two.get(round % 2).count(key, 1);
                }
                two.get(round % 2).round();
            }
            var next = new UsageProcess(storage, 3);
            next.round();
            assertThat(next.ledger().head().trimmed()).isPositive();
            assertThat(List.of(next.used(0), next.used(3_999))).containsExactly(6L, 6L);
            assertThat(storage.range("data/", "data0")).hasSizeLessThan(5);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"store", "directory"})
    void staleWriteChangesNothing(String kind) throws IOException {
        try (UsageStorage storage = open(kind)) {
            byte[] first = {1};
            assertThat(storage.replace("head", null, first, Map.of())).isTrue();
            assertThat(storage.replace("head", null, new byte[] {2}, Map.of("entry", first)))
                    .isFalse();
            assertThat(storage.get("head")).isEqualTo(first);
            assertThat(storage.get("entry")).isNull();
        }
    }

    @Test
    void jobsInTheStoreRunConcurrentlyAndOutliveAFailedOne() throws IOException {
        try (UsageStorage storage = open("store")) {
            var secondHasRun = new CompletableFuture<Boolean>().orTimeout(20, TimeUnit.SECONDS);
            UsageStorage.Job first = () -> {
                secondHasRun.join();
                storage.put("first", new byte[] {1});
            };
            UsageStorage.Job second = () -> {
                try {
                    storage.put("too-large", new byte[32 << 20]);
                } finally {
                    secondHasRun.complete(true);
                }
            };
            assertThatThrownBy(() -> storage.runAll(List.of(first, second))).isInstanceOf(IOException.class);
            assertThat(storage.get("first")).containsExactly(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeIsReadInPagesAndCompactedAWhileAfterMuchWasWritten(boolean hasSqlTables) throws IOException {
        try (UsageStorage storage = open("store");
                var store = new MemberStore(member, Duration.ofSeconds(20))) {
            for (int i = 0; i < 70; i++) {
                storage.put("value/" + i, new byte[64 << 10]);
            }
            assertThat(storage.range("value/", "value0")).hasSize(70);
            if (hasSqlTables) {
                store.put(Bytes.of("/headgate/sql/catalog"), Bytes.of("tables"));
            }
            long retentionNanos = TimeUnit.MINUTES.toNanos(hasSqlTables ? 30 : 1);
            storage.reclaim(0);
            storage.reclaim(retentionNanos - 1);
            assertThat(store.rangeAt(5, KeyRange.ALL, 1)).isNotEmpty();
            storage.reclaim(retentionNanos);
            assertThatThrownBy(() -> store.rangeAt(5, KeyRange.ALL, 1)).isInstanceOf(RefusedException.class);
        }
    }

    @Test
    void theAggregatorCompactsWhatOtherProcessesHaveWritten() throws IOException {
        try (UsageStorage writers = open("store");
                UsageStorage storage = open("store");
                var store = new MemberStore(member, Duration.ofSeconds(20))) {
            var aggregator = new UsageProcess(storage, 1);
            UsageInbox inbox = new UsageLog(writers).inbox(aggregator.ledger().period());
            Map<UsageKey, Long> counts = IntStream.range(0, InboxBatch.MAX_KEYS)
                    .boxed()
                    .collect(Collectors.toMap(UsageProcess::key, _ -> 1L));
            for (int writer = 0; writer < 250; writer++) {
                inbox.add(List.of(new InboxBatch(new InboxBatch.Id(0, writer, 1), counts)));
            }
            aggregator.round();
            assertThat(aggregator.used(1)).isEqualTo(250);
            assertThat(inbox.isEmpty()).isTrue();
            storage.reclaim(0);
            storage.reclaim(TimeUnit.SECONDS.toNanos(60));
            assertThatThrownBy(() -> store.rangeAt(5, KeyRange.ALL, 1)).isInstanceOf(RefusedException.class);
        }
    }

    private StoreAddress unreachableWhile(AtomicBoolean isDown) {
        return timeout -> {
            if (isDown.get()) {
                throw new IOException("connection refused");
            }
            return new MemberStore(member, timeout);
        };
    }

    @Test
    void anOutageAndItsEndAreEachReportedOnce() throws IOException {
        var isDown = new AtomicBoolean(true);
        List<String> problems = new CopyOnWriteArrayList<>();
        List<String> recoveries = new CopyOnWriteArrayList<>();
        try (var loop = new UsageSyncLoop(
                new TaskSupervisor(),
                unreachableWhile(isDown),
                directory,
                InstantSource.system(),
                problems::add,
                recoveries::add)) {
            var _ = loop.open(UsageProcess::day);
            for (int i = 0; i < 5; i++) {
                assertThatThrownBy(loop::sync).hasMessageContaining("connection refused");
            }
            assertThat(recoveries).isEmpty();
            isDown.set(false);
            for (int i = 0; i < 3; i++) {
                loop.trySync(Duration.ofSeconds(20));
            }
        }
        assertThat(problems).singleElement().asString().startsWith("Quotas count only this process's requests");
        assertThat(recoveries).containsExactly("Quota counts are synchronised with the store again.");
    }

    @Test
    void countsOfANodeThatStartsDuringAnOutageAreStoredAfterIt() throws IOException {
        var isDown = new AtomicBoolean();
        StoreAddress address = unreachableWhile(isDown);
        InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(UsageProcess.TODAY_MILLIS));
        UsageKey key = UsageProcess.key(1);
        for (int start = 1; start <= 3; start++) {
            isDown.set(start == 2);
            try (var loop = new UsageSyncLoop(new TaskSupervisor(), address, directory, clock, _ -> {}, _ -> {})) {
                UsageSeries series = loop.open(UsageProcess::day);
                loop.trySync(Duration.ofSeconds(20));
                UsageLedger ledger = series.ledger(clock.millis());
                assertThat(ledger.used(key)).isEqualTo(start == 3 ? 2 : 0);
                UsageCounter counter = Objects.requireNonNull(ledger.counter(key, 1));
                counter.tryReserve(1, Long.MAX_VALUE);
                counter.commit(1);
                isDown.set(false);
            }
        }
    }
}
