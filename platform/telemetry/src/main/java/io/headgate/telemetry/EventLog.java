package io.headgate.telemetry;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The last {@link #CAPACITY} events of a node. When it is full, the cause with the most events loses its oldest one, so
 * that a frequent or deliberately provoked event does not displace the others.
 *
 * <p>Guarded by {@code lock}; any thread may publish, event loops too: nothing is written and nobody is called under
 * the lock.
 */
public final class EventLog implements AutoCloseable {
    /** Some hundred bytes each: enough to look back over a bad hour, and never more than a megabyte. */
    public static final int CAPACITY = 1024;

    private final InstantSource clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** In the order of their ids. */
    private final Map<Cause, ArrayDeque<NodeEvent>> events = new LinkedHashMap<>();

    private int size;
    /** The id of the newest event ever published; 0 before the first. */
    private long lastId;

    private boolean closed;

    /** @param by whoever has asked for something; empty if nobody has */
    private record Cause(NodeEvent.Kind kind, Object by) {
        static Cause of(NodeEvent event) {
            return new Cause(event.kind(), event.fields().getOrDefault("by", ""));
        }
    }

    /** An empty one, whose events have the time of this clock. */
    public EventLog(InstantSource clock) {
        this.clock = clock;
    }

    /** Appends an event without fields. */
    public void publish(NodeEvent.Kind kind, String message) {
        publish(kind, message, new LinkedHashMap<>());
    }

    /** Appends an event; another one goes when the log is full. Does not wait for anyone who reads. */
    public void publish(NodeEvent.Kind kind, String message, SequencedMap<String, Object> fields) {
        lock.lock();
        try {
            lastId++;
            if (size == CAPACITY) {
                Collections.max(events.values(), Comparator.comparingInt(ArrayDeque::size))
                        .removeFirst();
                size--;
            }
            var event = new NodeEvent(lastId, clock.instant(), kind, message, fields);
            events.computeIfAbsent(Cause.of(event), _ -> new ArrayDeque<>()).addLast(event);
            size++;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** The events that came after {@code id} and are still here, oldest first. A gap shows as ids that are missing. */
    public List<NodeEvent> since(long id) {
        lock.lock();
        try {
            return kept(id);
        } finally {
            lock.unlock();
        }
    }

    /** As {@link #since}, but waits until there is one; empty once the log is closed and all were read. */
    public List<NodeEvent> awaitSince(long id) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (lastId <= id && !closed) {
                changed.await();
            }
            return kept(id);
        } finally {
            lock.unlock();
        }
    }

    private List<NodeEvent> kept(long id) {
        List<NodeEvent> found = new ArrayList<>();
        for (ArrayDeque<NodeEvent> each : events.values()) {
            for (Iterator<NodeEvent> newest = each.descendingIterator(); newest.hasNext(); ) {
                NodeEvent event = newest.next();
                if (event.id() <= id) {
                    break;
                }
                found.add(event);
            }
        }
        found.sort(Comparator.comparingLong(NodeEvent::id));
        return found;
    }

    /** Ends waiting. What is published afterwards is kept like everything else. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Fields in the given order: {@code fields("pool", "api", "revision", 3L)} as map entries. */
    @SafeVarargs
    public static SequencedMap<String, Object> fields(Map.Entry<String, Object>... entries) {
        SequencedMap<String, Object> fields = new LinkedHashMap<>();
        for (Map.Entry<String, Object> entry : entries) {
            fields.put(entry.getKey(), entry.getValue());
        }
        return fields;
    }
}
