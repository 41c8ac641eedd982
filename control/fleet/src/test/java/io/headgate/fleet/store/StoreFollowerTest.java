package io.headgate.fleet.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskStatus;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import java.time.Duration;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StoreFollowerTest {
    private static final Bytes KEY = Bytes.of("key");

    private final EphemeralMember member = new EphemeralMember();
    private final Store direct = new MemberStore(member, Await.LIMIT);
    private final TaskSupervisor tasks = new TaskSupervisor();
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() {
        direct.close();
        member.close();
    }

    private final class RecordingSession implements FollowerProtocol.Session {
        @Override
        public void sync(boolean isPoll) {
            RuntimeException failure = failures.poll();
            calls.add(isPoll ? "poll" : "sync");
            if (failure != null) {
                throw failure;
            }
        }

        @Override
        public boolean survives(Throwable failure) {
            return failure instanceof AbortedException;
        }

        @Override
        public boolean toleratesOverload() {
            return true;
        }

        @Override
        public void leave() {
            calls.add("leave");
        }

        @Override
        public void close() {
            calls.add("close");
        }
    }

    private StoreFollower follow(Consumer<StoreWatches> watching) {
        var follower = new StoreFollower(
                "test",
                tasks,
                timeout -> new MemberStore(member, timeout),
                StoreFollower.Schedule.every(Duration.ofDays(1)),
                (_, watches) -> {
                    watching.accept(watches);
                    calls.add("open");
                    return new RecordingSession();
                });
        follower.wake();
        return follower;
    }

    private void expect(String... expected) throws InterruptedException {
        for (String call : expected) {
            assertThat(calls.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(call);
        }
    }

    @Test
    void aFailureReplacesTheSessionUnlessItSurvives() throws Exception {
        var aborted = new AbortedException(1, "conflict");
        failures.add(new ArithmeticException("a bug"));
        try (var _ = follow(watches -> watches.watch(WatchRequest.of(KeyRange.of(KEY), 0), _ -> {}))) {
            expect("open", "poll", "close", "open", "poll");

            failures.add(aborted);
            direct.put(KEY, KEY);

            expect("sync", "poll");
            assertThat(tasks.status().getFirst())
                    .returns(2L, TaskStatus::failures)
                    .returns(aborted.getMessage(), TaskStatus::lastError);
        }
        expect("leave", "close");
    }

    @Test
    @Tag("slow")
    void anOverloadEndsTheSessionOnlyIfItLastsOrLeavesAWriteInDoubt() throws Exception {
        failures.add(new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ false, "in doubt"));
        var timeout = new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "slow");
        failures.add(timeout);
        try (var follower = follow(_ -> {})) {
            expect("open", "poll", "close", "open", "poll", "poll");

            int attempts = StoreFollower.MAX_OVERLOADS_IN_A_ROW + 1;
            failures.addAll(Collections.nCopies(attempts, timeout));
            follower.pollNow();

            expect(Collections.nCopies(attempts, "poll").toArray(String[]::new));
            expect("close", "open", "poll");
        }
    }

    @Test
    void aWatchThatEndsIsReopenedInTheSameSession() throws Exception {
        var deliveries = new AtomicInteger();
        try (var follower = follow(watches -> watches.watch(WatchRequest.of(KeyRange.of(KEY), 0), _ -> {
            throw new IllegalStateException("delivery " + deliveries.incrementAndGet());
        }))) {
            Await.until("an event of a second watch", () -> {
                follower.pollNow();
                direct.put(KEY, KEY);
                return deliveries.get() > 1;
            });

            assertThat(calls).containsOnlyOnce("open");
        }
    }

    @Test
    void aCompactionFailsASessionThatNeedsEveryEvent() throws Exception {
        var from = new AtomicLong(direct.put(KEY, KEY));
        direct.compact(direct.put(KEY, KEY));

        try (var _ = follow(
                watches -> watches.watchGapless(WatchRequest.of(KeyRange.of(KEY), from.getAndSet(0)), _ -> {}))) {
            Await.until("a second session", () -> Collections.frequency(calls, "open") == 2);

            assertThat(tasks.status().getFirst().lastError()).contains("compacted");
        }
    }
}
