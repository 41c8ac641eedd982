package io.headgate.delivery.engine;

import static io.headgate.delivery.engine.EngineContext.MILLISECOND;
import static io.headgate.delivery.engine.EngineContext.SECOND;

import io.headgate.base.ErrorText;
import io.headgate.configuration.delivery.EventFilterConfig;
import io.headgate.delivery.policy.FilterIndex;
import io.headgate.events.EventPage;
import io.headgate.events.EventQuery;
import io.headgate.events.TopicEntry;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition for all of the node's consumers. A consumer that is behind pulls chunks at its own offset. One
 * that has caught up becomes a <i>follower</i>: the feed reads new events once, and offers each only to the followers
 * whose filters may match. A follower that has no room for an event goes back to pulling.
 */
final class PartitionFeed {
    static final int MAX_READ_EVENTS = 1_024;

    private static final int MAX_READ_BYTES = 512 << 10;

    /** For each feed, so that a log that hangs delays no other. The read for the followers comes on top. */
    private static final int MAX_READS = 4;

    private static final long RETRY_NANOS = 500 * MILLISECOND;
    private static final long EMPTY_READ_NANOS = 20 * MILLISECOND;

    /** Cursors that have only skipped events are committed at about 300 a second, and each at most once a second. */
    private static final long LAZY_COMMIT_NANOS_PER_CONSUMER = 3 * MILLISECOND;

    private final EngineContext context;
    private final int partition;
    private final Runnable onUnused;
    private final EventCache.Partition chunks;
    private final FilterIndex<PartitionConsumer> index = new FilterIndex<>();
    private final Set<PartitionConsumer> consumers = new LinkedHashSet<>();
    private final Set<PartitionConsumer> followers = new HashSet<>();
    private final Map<Long, Read> reads = new LinkedHashMap<>();
    private final SequencedMap<Long, Read> queued = new LinkedHashMap<>();
    private final EngineContext.Wakeup readWakeup;
    private final EngineContext.Wakeup commitWakeup;
    private TopicEntry topic;

    /** The partition is known to reach this offset. */
    private long end;

    /** The followers have been offered every event before this offset. Meaningless while there are none. */
    private long head;

    private long pausedUntilNanos;
    private String error = "";

    /** Identifies a feed. */
    record Id(long topic, int partition) {}

    private record Read(int maxEvents, Set<PartitionConsumer> waiters) {}

    PartitionFeed(EngineContext context, EventCache cache, TopicEntry topic, int partition, Runnable onUnused) {
        this.context = context;
        this.topic = topic;
        this.partition = partition;
        this.onUnused = onUnused;
        chunks = cache.open();
        end = topic.ends().get(partition);
        readWakeup = context.wakeup(this::advance);
        commitWakeup = context.wakeup(() -> consumers.forEach(PartitionConsumer::commitCursor));
    }

    long topicId() {
        return topic.id();
    }

    TopicEntry topic() {
        return topic;
    }

    boolean isExternal() {
        return !topic.definition().external().isEmpty();
    }

    long head() {
        return head;
    }

    long end() {
        return end;
    }

    /** Returns why the partition cannot be read; empty if it can. */
    String error() {
        return error;
    }

    void update(TopicEntry topic) {
        this.topic = topic;
        end = Math.max(end, topic.ends().get(partition));
        readWakeup.within(0);
    }

    void add(PartitionConsumer consumer, EventFilterConfig filter) {
        consumers.add(consumer);
        index.add(filter, consumer);
    }

    void changeFilter(PartitionConsumer consumer, EventFilterConfig before, EventFilterConfig after) {
        index.remove(before, consumer);
        index.add(after, consumer);
    }

    void remove(PartitionConsumer consumer, EventFilterConfig filter) {
        consumers.remove(consumer);
        followers.remove(consumer);
        index.remove(filter, consumer);
        if (consumers.isEmpty()) {
            chunks.clear();
            queued.clear();
            onUnused.run();
        }
    }

    boolean isFollowedBy(PartitionConsumer consumer) {
        return followers.contains(consumer);
    }

    /** Makes a consumer a follower if it has caught up, and returns whether it has. */
    boolean follow(PartitionConsumer consumer, long offset) {
        if (offset < (followers.isEmpty() ? end : head)) {
            return false;
        }
        if (followers.isEmpty()) {
            head = offset;
            readWakeup.within(0);
        }
        followers.add(consumer);
        return true;
    }

    void unfollow(PartitionConsumer consumer) {
        followers.remove(consumer);
    }

    /** Returns the chunk at an offset, or null after arranging to read it and to wake the consumer. */
    @Nullable
    EventChunk pull(PartitionConsumer consumer, long offset, int maxEvents) {
        EventChunk chunk = chunks.find(offset);
        if (chunk == null) {
            Read read = reads.get(offset);
            if (read == null) {
                read = queued.computeIfAbsent(offset, _ -> new Read(maxEvents, new LinkedHashSet<>()));
                readWakeup.within(0);
            }
            read.waiters.add(consumer);
        }
        return chunk;
    }

    /** Commits the cursors of all consumers after a while. */
    void commitLazily() {
        commitWakeup.within(Math.max(SECOND, consumers.size() * LAZY_COMMIT_NANOS_PER_CONSUMER));
    }

    private void advance() {
        while (!followers.isEmpty()) {
            EventChunk chunk = chunks.find(head);
            if (chunk == null) {
                break;
            }
            if (head < chunk.start) {
                // Each consumer has to count what it has lost before it continues.
                consumers.stream().filter(followers::contains).toList().forEach(PartitionConsumer::stopFollowing);
                break;
            }
            offer(chunk);
        }
        if (context.nowNanos < pausedUntilNanos) {
            readWakeup.noLaterThan(pausedUntilNanos);
            return;
        }
        // Nothing announces the events of an external log, so a read waits at its end.
        if (!followers.isEmpty() && (head < end || isExternal()) && !reads.containsKey(head)) {
            Read waiting = queued.remove(head);
            start(head, new Read(MAX_READ_EVENTS, waiting == null ? new LinkedHashSet<>() : waiting.waiters));
        }
        while (!queued.isEmpty() && reads.size() < MAX_READS) {
            Map.Entry<Long, Read> read = queued.pollFirstEntry();
            if (chunks.find(read.getKey()) == null) {
                start(read.getKey(), read.getValue());
            } else {
                read.getValue().waiters.forEach(PartitionConsumer::wake);
            }
        }
    }

    private void offer(EventChunk chunk) {
        for (LoadedEvent event : chunk.eventsFrom(head)) {
            head = event.offset();
            index.forEachCandidate(event.event(), consumer -> {
                if (followers.contains(consumer)) {
                    consumer.offer(event);
                }
            });
        }
        head = chunk.next;
        commitLazily();
    }

    private void start(long from, Read read) {
        reads.put(from, read);
        var query = new EventQuery.ReadEvents(topic.id(), partition, from, read.maxEvents, MAX_READ_BYTES);
        context.<EventPage>request(
                number -> isExternal()
                        ? new EngineEffect.ReadExternal(number, topic, query)
                        : new EngineEffect.Query(number, query),
                page -> finish(from, read, accept(from, page)),
                failure -> {
                    pausedUntilNanos = context.nowNanos + RETRY_NANOS;
                    // An outage of the store is not the topic's problem, and the lease reports it.
                    finish(from, read, isExternal() ? ErrorText.of(failure) : "");
                });
    }

    /** Returns why the page is of no use; empty if it is. */
    private String accept(long from, EventPage page) {
        if (from > page.end()) {
            return "the cursor " + from + " is beyond its end " + page.end();
        }
        List<LoadedEvent> events;
        try {
            events = page.events().stream().map(LoadedEvent::decode).toList();
        } catch (IllegalArgumentException laterFormat) {
            return ErrorText.of(laterFormat);
        }
        end = Math.max(end, page.end());
        long next = Math.max(page.next(), page.start());
        if (next <= from) {
            pausedUntilNanos = context.nowNanos + EMPTY_READ_NANOS;
        } else if (!consumers.isEmpty()) {
            chunks.add(new EventChunk(from, isExternal() ? page.start() : from, next, events));
        }
        return "";
    }

    private void finish(long from, Read read, String problem) {
        reads.remove(from);
        read.waiters.forEach(PartitionConsumer::wake);
        if (!problem.isEmpty()) {
            pausedUntilNanos = context.nowNanos + RETRY_NANOS;
        }
        if (problem.isEmpty() != error.isEmpty()) {
            error = problem.isEmpty() ? "" : "cannot read " + name() + ": " + problem;
            consumers.forEach(PartitionConsumer::wake);
        }
        advance();
    }

    String name() {
        return "partition " + partition + " of topic " + topic.definition().name();
    }
}
