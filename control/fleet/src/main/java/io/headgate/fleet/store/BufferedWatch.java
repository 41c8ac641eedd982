package io.headgate.fleet.store;

import io.headgate.store.Event;
import io.headgate.store.Subscription;
import io.headgate.store.Watch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A watch that collects events in the background until its owner takes them. Guarded by this object's lock. */
final class BufferedWatch implements AutoCloseable {
    private final Subscription subscription;
    private final int maxPuts;
    private final List<Event> events = new ArrayList<>();
    private long puts;
    private boolean hasEnded;

    /** @param maxPuts the watch ends if more are waiting; deletions are small, and bounded by the number of keys */
    BufferedWatch(Subscription subscription, int maxPuts) {
        this.subscription = subscription;
        this.maxPuts = maxPuts;
        Thread.ofVirtual().name("headgate-store-watch").start(this::collect);
    }

    private void collect() {
        try {
            while (subscription.next() instanceof Watch.Polled.Events polled) {
                if (polled.events().isEmpty() || !add(polled.events())) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException _) {
            // The owner reads the keys instead, and that request reports a lasting failure.
        } finally {
            close();
        }
    }

    private synchronized boolean add(List<Event> more) {
        events.addAll(more);
        puts += more.stream().filter(Event.Put.class::isInstance).count();
        return puts <= maxPuts;
    }

    /** Returns the events since the last call, or null if the watch has ended. */
    synchronized @Nullable List<Event> take() {
        List<Event> taken = hasEnded ? null : List.copyOf(events);
        events.clear();
        puts = 0;
        return taken;
    }

    @Override
    public void close() {
        synchronized (this) {
            hasEnded = true;
            events.clear();
        }
        subscription.close();
    }
}
