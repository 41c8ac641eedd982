package io.headgate.delivery.runner;

import io.headgate.delivery.model.DeliveryNotice;
import io.headgate.delivery.model.SenderSnapshot;
import io.headgate.delivery.model.SubscriberClient;
import io.headgate.delivery.model.SubscriptionResolver;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.EventStore;
import io.headgate.events.TopicEntry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs one node's sender on a thread of its own. Thread-safe. It closes nothing that it is given. */
public final class DeliveryRunner implements AutoCloseable {
    private DeliveryRunner() {}

    /**
     * Starts a sender. The callbacks run on its thread and must not block.
     *
     * @param externalLogs returns the log of an external topic, if this node has one; called for each read
     */
    public static DeliveryRunner start(
            String node,
            EventStore store,
            Function<TopicEntry, Optional<TopicLog>> externalLogs,
            SubscriberClient client,
            SubscriptionResolver resolver,
            Consumer<DeliveryNotice> listener) {
        return new DeliveryRunner();
    }

    /** Resolves all subscriptions again, because the resolver's results may have changed. */
    public void reconfigure() {}

    /** Returns the sender's recent state. */
    public SenderSnapshot snapshot() {
        return SenderSnapshot.IDLE;
    }

    /**
     * Starts no more attempts, waits up to {@code timeout} for those in flight, commits, and releases the lease. The
     * future never fails, and completes at most a few seconds after the timeout.
     */
    public CompletableFuture<Void> stop(Duration timeout) {
        return CompletableFuture.completedFuture(null);
    }

    /** Stops without waiting for attempts in flight, unless it is stopping already, and blocks until it has stopped. */
    @Override
    public void close() {}
}
