package io.headgate.events;

/** The place of an event in its topic. Positions are ordered by partition, then by offset. */
public record EventPosition(int partition, long offset) {
    public static final EventPosition FIRST = new EventPosition(0, 0);
    public static final EventPosition LAST = new EventPosition(Integer.MAX_VALUE, Long.MAX_VALUE);
}
