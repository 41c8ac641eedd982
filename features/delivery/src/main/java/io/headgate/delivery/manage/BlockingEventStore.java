package io.headgate.delivery.manage;

import io.headgate.delivery.model.TopicLog;
import io.headgate.events.DeliveryEntry;
import io.headgate.events.DeliveryState;
import io.headgate.events.EventCommand;
import io.headgate.events.EventPosition;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.EventStoreUsage;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionLoss;
import io.headgate.events.SubscriptionProgress;
import io.headgate.events.TopicEntry;
import io.headgate.store.Unavailable;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Blocking access to an event store. Thread-safe. Its methods throw {@link EventStoreRejection} and {@link
 * Unavailable}; an interrupt ends the wait with the latter and stays set.
 */
public final class BlockingEventStore {
    /** Keeps each query short, so that a listing of all subscriptions does not hold up other readers. */
    private static final int PAGE_SIZE = 500;

    private final EventStore store;

    public BlockingEventStore(EventStore store) {
        this.store = store;
    }

    /** Waits for a future of an {@link EventStore} or a {@link TopicLog}, which completes within a timeout. */
    public static <R> R await(CompletableFuture<R> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Unavailable(Unavailable.Reason.STOPPED, /* definite= */ false, "the node is shutting down", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    public <R> R submit(EventCommand<R> command) {
        return await(store.submit(command));
    }

    public <R> R query(EventQuery<R> query) {
        return await(store.query(query));
    }

    /** Returns the usage. Its senders may be limited to the oldest. */
    public EventStoreUsage usage() {
        try {
            return query(new EventQuery.ReadBriefUsage());
        } catch (EventStoreRejection rejection) {
            if (!EventStoreRejection.isUnsupported(rejection)) {
                throw rejection;
            }
            return query(new EventQuery.ReadUsage());
        }
    }

    /** Returns all topics by id. */
    public Map<Long, TopicEntry> topics() {
        Map<Long, TopicEntry> topics = new LinkedHashMap<>();
        usage().topics().forEach(used -> topics.put(used.topic().id(), used.topic()));
        return topics;
    }

    public TopicEntry topic(String name) {
        return topics().values().stream()
                .filter(topic -> topic.definition().name().equals(name))
                .findFirst()
                .orElseThrow(() -> notFound("topic " + name, "headgate delivery topics"));
    }

    public SubscriptionEntry subscription(String name) {
        return query(new EventQuery.FindSubscription(name))
                .orElseThrow(() -> notFound("subscription " + name, "headgate delivery list"));
    }

    public SubscriptionProgress progress(SubscriptionEntry entry) {
        return query(new EventQuery.ListProgress(entry.id(), 1)).stream()
                .filter(progress -> progress.subscription().id() == entry.id())
                .findFirst()
                .orElseThrow(() -> notFound("subscription " + entry.name(), "headgate delivery list"));
    }

    /** Returns the progress of the subscriptions from an id on. Pages are read as the stream is consumed. */
    public Stream<SubscriptionProgress> progressFrom(long firstId) {
        return pages(
                query(new EventQuery.ListProgress(firstId, PAGE_SIZE)),
                last -> query(new EventQuery.ListProgress(last.subscription().id() + 1, PAGE_SIZE)));
    }

    /** Returns waiting or dead deliveries from a position on. Pages are read as the stream is consumed. */
    public Stream<DeliveryEntry> deliveriesFrom(long subscription, DeliveryState state, EventPosition first) {
        return pages(query(new EventQuery.ListDeliveries(subscription, state, first, PAGE_SIZE)), last -> {
            var next = new EventPosition(
                    last.position().partition(), last.position().offset() + 1);
            return query(new EventQuery.ListDeliveries(subscription, state, next, PAGE_SIZE));
        });
    }

    /** Returns the losses by subscription; none if the member's release does not count them. */
    public Map<Long, SubscriptionLoss> losses() {
        Map<Long, SubscriptionLoss> losses = new HashMap<>();
        try {
            pages(
                            query(new EventQuery.ListLosses(0, PAGE_SIZE)),
                            last -> query(new EventQuery.ListLosses(last.subscription() + 1, PAGE_SIZE)))
                    .forEach(loss -> losses.put(loss.subscription(), loss));
        } catch (EventStoreRejection rejection) {
            if (!EventStoreRejection.isUnsupported(rejection)) {
                throw rejection;
            }
        }
        return losses;
    }

    private static <T> Stream<T> pages(List<T> first, Function<T, List<T>> pageAfter) {
        return Stream.iterate(first, page -> !page.isEmpty(), page -> pageAfter.apply(page.getLast()))
                .flatMap(List::stream);
    }

    private static EventStoreRejection notFound(String what, String listCommand) {
        return new EventStoreRejection(
                EventStoreRejection.Reason.NOT_FOUND, what + " not found. Run " + listCommand + " for the names.");
    }
}
