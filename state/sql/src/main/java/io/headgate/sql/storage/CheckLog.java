package io.headgate.sql.storage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Pending checks in the order of their addition. Confined to the session's thread. */
final class CheckLog {
    /** A length to which the log can be cut back, unless it was drained. {@code last} is null for an empty log. */
    record Mark(int chunks, CheckChunk.@Nullable Mark last, long heapBytes) {
        static final Mark START = new Mark(0, null, 0);
    }

    private final Deque<CheckChunk> chunks = new ArrayDeque<>(1);
    private long heapBytes;

    boolean isEmpty() {
        return chunks.isEmpty();
    }

    long heapBytes() {
        return heapBytes;
    }

    void add(PendingCheck check) {
        if (chunks.isEmpty() || chunks.getLast().isFull()) {
            chunks.add(new CheckChunk());
        }
        CheckChunk last = chunks.getLast();
        heapBytes -= last.heapBytes();
        last.add(check);
        heapBytes += last.heapBytes();
        if (last.isFull()) {
            last.trim();
        }
    }

    /** Returns whether a change of this table has caused one of the checks. */
    boolean involves(int table) {
        return chunks.stream().anyMatch(chunk -> chunk.involves(table));
    }

    Mark mark() {
        return isEmpty() ? Mark.START : new Mark(chunks.size(), chunks.getLast().mark(), heapBytes);
    }

    void truncate(Mark mark) {
        while (chunks.size() > mark.chunks) {
            chunks.removeLast();
        }
        if (mark.last != null) {
            chunks.getLast().truncate(mark.last);
        }
        heapBytes = mark.heapBytes;
    }

    void forEach(Consumer<PendingCheck> action) {
        chunks.forEach(chunk -> chunk.forEach(action));
    }

    /** Removes each check and passes it to an action, which may add more. */
    void drain(Consumer<PendingCheck> action) {
        for (CheckChunk chunk = chunks.poll(); chunk != null; chunk = chunks.poll()) {
            heapBytes -= chunk.heapBytes();
            chunk.forEach(action);
        }
    }
}
