package io.headgate.fleet.store;

import io.headgate.base.ErrorText;
import io.headgate.store.Event;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The watches of a follower's session. Each passes whole revisions to its listener, on a virtual thread of its own, and
 * then wakes the follower. Confined to the follower's thread.
 */
public final class StoreWatches {
    private final Store store;
    private final Runnable wakeUp;
    private final Map<WatchRequest, Watcher> watchers = new LinkedHashMap<>();

    StoreWatches(Store store, Runnable wakeUp) {
        this.store = store;
        this.wakeUp = wakeUp;
    }

    /**
     * Watches keys that the session also polls, unless it already does. If the watch ends, for example at a compaction,
     * it is opened again before the next poll, and the listener misses the events in between.
     */
    public void watch(WatchRequest request, Consumer<List<Event>> listener) {
        watchers.computeIfAbsent(request, _ -> new Watcher(request, listener, /* isGapless= */ false));
    }

    /** Watches keys for a listener that needs every event. If the watch ends, the session fails. */
    public void watchGapless(WatchRequest request, Consumer<List<Event>> listener) {
        watchers.computeIfAbsent(request, _ -> new Watcher(request, listener, /* isGapless= */ true));
    }

    /** Ends a watch, if it exists. */
    public void cancel(WatchRequest request) {
        Watcher watcher = watchers.remove(request);
        if (watcher != null) {
            watcher.close();
        }
    }

    void requireGapless() throws IOException {
        for (Watcher watcher : watchers.values()) {
            if (watcher.isGapless && watcher.end.isDone()) {
                throw new IOException("the watch has ended: " + watcher.end.join());
            }
        }
    }

    void reopenEnded() {
        watchers.replaceAll((request, watcher) -> !watcher.isGapless && watcher.end.isDone()
                ? new Watcher(request, watcher.listener, /* isGapless= */ false)
                : watcher);
    }

    /** Returns when no listener runs any more. */
    void closeAll() {
        watchers.values().forEach(Watcher::close);
    }

    private final class Watcher {
        private final Subscription subscription;
        private final Consumer<List<Event>> listener;
        private final boolean isGapless;

        /** Completes with the reason, after the last call of the listener. */
        private final CompletableFuture<String> end = new CompletableFuture<>();

        Watcher(WatchRequest request, Consumer<List<Event>> listener, boolean isGapless) {
            this.listener = listener;
            this.isGapless = isGapless;
            subscription = store.watch(request);
            Thread.ofVirtual().name("headgate-store-watch").start(this::run);
        }

        private void run() {
            String reason = "not enough memory";
            try (subscription) {
                reason = deliver();
            } catch (Throwable failure) {
                reason = ErrorText.of(failure);
            } finally {
                end.complete(reason);
            }
            if (isGapless) {
                wakeUp.run();
            }
        }

        private String deliver() throws InterruptedException {
            List<Event> events = new ArrayList<>();
            while (subscription.next() instanceof Watch.Polled.Events polled) {
                if (polled.events().isEmpty()) {
                    return "it was closed";
                }
                events.addAll(polled.events());
                if (!polled.fragment()) {
                    listener.accept(events);
                    events = new ArrayList<>();
                    wakeUp.run();
                }
            }
            return "its revision was compacted";
        }

        void close() {
            subscription.close();
            var _ = end.join();
        }
    }
}
