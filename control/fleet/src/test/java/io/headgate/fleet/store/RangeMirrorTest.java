package io.headgate.fleet.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Event;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RangeMirrorTest {
    private static final KeyRange RANGE = KeyRange.prefix(Bytes.of("k"));
    private static final int KEYS = 20;

    private final EphemeralMember member = new EphemeralMember();
    private final List<ScriptedWatch> watches = new ArrayList<>();
    private final List<KeyValue> parsed = new ArrayList<>();
    private Store store = new MemberStore(member, Await.LIMIT);
    private final RangeMirror<KeyValue> mirror = new RangeMirror<>(withScriptedWatches(), RANGE, found -> {
        parsed.add(found);
        return found;
    });

    /** Silent unless the test delivers something. */
    private static final class ScriptedWatch implements Subscription {
        private final BlockingQueue<Supplier<Watch.Polled>> script = new LinkedBlockingQueue<>();
        private final Semaphore idle = new Semaphore(0);
        private volatile boolean isClosed;

        /** Returns when the subscriber has handled the result. */
        void deliver(Supplier<Watch.Polled> result) {
            idle.acquireUninterruptibly();
            script.add(result);
            idle.acquireUninterruptibly();
            idle.release();
        }

        @Override
        public Watch.Polled next() throws InterruptedException {
            idle.release();
            return script.take().get();
        }

        @Override
        public void close() {
            isClosed = true;
            script.add(() -> events(List.of()));
            idle.release();
        }
    }

    private static Watch.Polled events(List<Event> events) {
        return new Watch.Polled.Events(events, 0, /* fragment= */ false, /* more= */ false);
    }

    private Store withScriptedWatches() {
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                    if (!method.getName().equals("watch")) {
                        return method.invoke(store, arguments);
                    }
                    assertThat(((WatchRequest) arguments[0]).fromRevision())
                            .isEqualTo(store.begin(IsolationLevel.STRICT).startedAt() + 1);
                    watches.add(new ScriptedWatch());
                    return watches.getLast();
                });
    }

    private Event put(int number) {
        Bytes key = Bytes.of("k" + (100 + number));
        store.put(key, Bytes.EMPTY);
        return new Event.Put(store.get(key).orElseThrow(), null);
    }

    private void fill(int keys) {
        IntStream.range(0, keys).forEach(this::put);
        assertCurrent();
    }

    private void assertCurrent() {
        assertThat(mirror.poll()).isEqualTo(store.range(RANGE, 0));
    }

    @AfterEach
    void closingEndsEveryWatch() {
        mirror.close();
        member.close();
        assertThat(watches).allMatch(watch -> watch.isClosed);
    }

    @Test
    void aRangeIsWatchedOnceItIsLarge() {
        fill(RangeMirror.MAX_UNWATCHED_KEYS);
        assertThat(watches).isEmpty();
        fill(KEYS);
        assertThat(watches).hasSize(1);
    }

    @Test
    void occasionalChangesComeFromOneWatch() {
        fill(KEYS);
        for (int i = 0; i < 6 * KEYS; i++) {
            KeyValue deleted = put(i * 7 % KEYS).current();
            store.delete(KeyRange.of(deleted.key()));
            List<Event> changes = List.of(new Event.Delete(deleted, null), put(i % KEYS));
            watches.getLast().deliver(() -> events(changes));
            assertCurrent();
        }
        assertThat(watches).hasSize(1);
    }

    @Test
    void aBurstClosesTheWatchBeforeTheNextPoll() {
        fill(KEYS);
        List<Event> burst = IntStream.rangeClosed(0, RangeMirror.MAX_PUTS_PER_POLL)
                .mapToObj(this::put)
                .toList();
        watches.getLast().deliver(() -> events(burst));
        assertThat(watches.getLast().isClosed).isTrue();
        assertCurrent();
    }

    @Test
    void aCompactedOrFailedWatchIsReplacedAndOnlyChangedKeysAreParsed() {
        fill(KEYS);
        put(KEYS);
        watches.getLast().deliver(() -> new Watch.Polled.Compacted(1));
        assertCurrent();
        put(KEYS);
        watches.getLast().deliver(() -> {
            throw new Unavailable(Unavailable.Reason.DENIED, /* definite= */ true, "denied");
        });
        assertCurrent();
        assertThat(parsed).hasSize(KEYS + 2);
    }

    @Test
    void samplesFindAnyChangeThatASilentWatchHasMissed() {
        fill(KEYS);
        List<Runnable> changes =
                List.of(() -> put(KEYS), () -> put(3), () -> store.delete(KeyRange.of(Bytes.of("k101"))));
        for (Runnable change : changes) {
            change.run();
            IntStream.range(0, (KEYS + 2) * RangeMirror.POLLS_PER_CHECK).forEach(_ -> mirror.poll());
            assertCurrent();
        }
    }

    @Test
    void aRestoredStoreIsReadAgainAtTheNextCheck() {
        fill(KEYS);
        try (var restored = new EphemeralMember()) {
            store = new MemberStore(restored, Await.LIMIT);
            IntStream.range(0, KEYS - 1).forEach(this::put);
            IntStream.range(1, RangeMirror.POLLS_PER_CHECK).forEach(_ -> mirror.poll());
            assertCurrent();
        }
    }

    @Test
    void anInvalidatedMirrorDoesNotWaitForItsWatch() {
        fill(KEYS);
        put(KEYS);
        assertThat(mirror.poll()).hasSize(KEYS);
        mirror.invalidate();
        assertCurrent();
    }
}
