package io.headgate.coordination;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A partial order of completed operations, defined by which operations each one knew of. Immutable. Operations are
 * listed in order of completion, so none knows of a later one; the order has no other meaning.
 *
 * @param events at most {@value #MOST}
 */
public record CausalHistory<O>(List<CausalEvent<O>> events) {
    /** Sets of events are bits of a number; and nobody can look at histories of half that length. */
    static final int MOST = 62;

    public CausalHistory {
        events = List.copyOf(events);
        if (events.size() > MOST) {
            throw new IllegalArgumentException(events.size() + " events (expected: at most " + MOST + ")");
        }
    }

    /** Nothing has happened. */
    public static <O> CausalHistory<O> empty() {
        return new CausalHistory<>(List.of());
    }

    public int size() {
        return events.size();
    }

    public CausalEvent<O> event(int number) {
        return events.get(number);
    }

    /** All events, as a set. */
    public long all() {
        return (1L << size()) - 1;
    }

    /** The same and one more, which nobody has known of so far. */
    public CausalHistory<O> and(CausalEvent<O> next) {
        var more = new ArrayList<CausalEvent<O>>(size() + 1);
        more.addAll(events);
        more.add(next);
        return new CausalHistory<>(more);
    }

    /** What is left if only some events have happened. With each of them goes what it knew. */
    public CausalHistory<O> part(long kept) {
        var left = new ArrayList<CausalEvent<O>>(Long.bitCount(kept));
        for (int i = 0; i < size(); i++) {
            if ((kept >> i & 1) != 0) {
                CausalEvent<O> event = event(i);
                left.add(new CausalEvent<>(
                        event.process(),
                        event.operation(),
                        Long.compress(event.known(), kept),
                        Long.compress(event.ended(), kept)));
            }
        }
        return new CausalHistory<>(left);
    }

    /** Whether some events can be all that had happened at some time: with each are those that had ended before. */
    boolean isPart(long events) {
        for (long left = events; left != 0; left &= left - 1) {
            if ((event(Long.numberOfTrailingZeros(left)).ended() & ~events) != 0) {
                return false;
            }
        }
        return true;
    }

    /** The same with other operations in the places of these. */
    CausalHistory<O> renamed(UnaryOperator<O> renaming) {
        return new CausalHistory<>(events.stream()
                .map(event -> new CausalEvent<>(
                        event.process(), renaming.apply(event.operation()), event.known(), event.ended()))
                .toList());
    }

    /** What the process of an event knew once it had answered: this event and all that it knew. */
    public CausalHistory<O> viewOf(int number) {
        return part(event(number).known() | 1L << number);
    }

    /** What a process has done, as a set of events. */
    public long by(int process) {
        long own = 0;
        for (int i = 0; i < size(); i++) {
            own |= event(i).process() == process ? 1L << i : 0;
        }
        return own;
    }

    /** How many processes have done something; they have the lowest numbers if a search made this. */
    public int processes() {
        return events.stream().mapToInt(CausalEvent::process).max().orElse(-1) + 1;
    }

    /** Returns whether every event knew all earlier ones. */
    public boolean isSerial() {
        for (int i = 0; i < size(); i++) {
            if (Long.bitCount(event(i).known()) < i) {
                return false;
            }
        }
        return true;
    }
}
