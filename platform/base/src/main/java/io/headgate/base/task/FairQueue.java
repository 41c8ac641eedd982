package io.headgate.base.task;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bounded round-robin queue of tasks: a flood from one client delays another client's task by one task. Every method
 * takes constant time. Not thread-safe.
 */
public final class FairQueue {
    private final int maxPerClient;
    private final int maxSize;

    /** The client that is served next comes first. No queue is empty. */
    private final LinkedHashMap<String, ArrayDeque<Runnable>> waiting = new LinkedHashMap<>();

    private int size;

    public FairQueue(int maxPerClient, int maxSize) {
        this.maxPerClient = maxPerClient;
        this.maxSize = maxSize;
    }

    /** Adds a task, unless the client's queue or the whole queue is full. */
    public boolean offer(String client, Runnable task) {
        ArrayDeque<Runnable> own = waiting.get(client);
        if (size >= maxSize || (own != null && own.size() >= maxPerClient)) {
            return false;
        }
        waiting.computeIfAbsent(client, _ -> new ArrayDeque<>()).add(task);
        size++;
        return true;
    }

    /** Removes the oldest task of the next client; null if there is none. */
    public @Nullable Runnable poll() {
        Map.Entry<String, ArrayDeque<Runnable>> first = waiting.pollFirstEntry();
        if (first == null) {
            return null;
        }
        Runnable task = first.getValue().remove();
        size--;
        if (!first.getValue().isEmpty()) {
            waiting.putLast(first.getKey(), first.getValue());
        }
        return task;
    }
}
