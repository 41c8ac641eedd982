package io.headgate.proxy.worker;

import io.headgate.proxy.filter.QueueTurn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of waiting requests, ordered by priority and then by arrival, each with its own deadline. Sans-I/O; confined
 * to one event loop.
 *
 * <p>When all places are taken, somebody of a lower rank takes that of whoever came last of the highest one that has
 * more than its share. The time of who loses a place is over: {@link #overdue} gives them out.
 *
 * <p>Nobody is given out twice, and nobody who has left. {@link #next} gives out whoever still has time, {@link
 * #overdue} the others, {@link #giveOut} those who need not wait. Joining, leaving and being given out take logarithmic
 * time.
 *
 * @param <T> who waits; never compared
 */
public final class HeldQueue<T> {
    /** How many are passed over before nobody else is asked: to ask them costs as much as to serve one request. */
    static final int MOST_PASSED_OVER = 1_000;

    /** Of somebody who waits, until they leave or are given out. */
    public final class Ticket {
        private final T who;
        private final int rank;
        /** Grows from one ticket to the next. */
        private final long number;

        /** Earlier than at first if somebody else has got the place. */
        private long untilNanos;

        private int bytes;

        private Ticket(T who, int rank, long untilNanos) {
            this.who = who;
            this.rank = rank;
            this.untilNanos = untilNanos;
            number = arrivals++;
        }

        /** Adds content to what its owner brought. False if there is no room for it; then nothing has changed. */
        public boolean addContent(int more) {
            if (contentBytes + more > mostContentBytes) {
                return false;
            }
            contentBytes += more;
            bytes += more;
            return true;
        }

        /** How much content its owner brought. */
        public int bytes() {
            return bytes;
        }

        /** Its owner waits no longer. Has no effect the second time. */
        public void leave() {
            if (byTime.remove(this)) {
                places.get(rank).remove(this);
                contentBytes -= bytes;
            }
        }

        private void losePlace(long nowNanos) {
            places.get(rank).remove(this);
            byTime.remove(this);
            untilNanos = nowNanos;
            byTime.add(this);
        }
    }

    /** Who has a place, by rank, in the order in which they came. */
    private final List<SequencedSet<Ticket>> places = new ArrayList<>();

    private final TreeSet<Ticket> byTime = new TreeSet<>(this::compareTimes);
    private int most;
    /** How many places each rank may keep. */
    private int share;

    private long mostContentBytes;
    private long contentBytes;
    private long arrivals;

    HeldQueue() {
        for (int rank = 0; rank < QueueTurn.RANKS; rank++) {
            places.add(new LinkedHashSet<>());
        }
    }

    /** By their difference, as monotonic times are compared: no two that wait are 292 years apart. */
    private int compareTimes(Ticket one, Ticket other) {
        int byTime = Long.signum(one.untilNanos - other.untilNanos);
        return byTime == 0 ? Long.compare(one.number, other.number) : byTime;
    }

    /** Sets how many may wait, how many of each rank in any case, and how much content with them. Who waits stays. */
    void limit(int most, int share, long mostContentBytes) {
        this.most = most;
        this.share = share;
        this.mostContentBytes = mostContentBytes;
    }

    /** Null if there is no room. */
    @Nullable
    Ticket join(T who, int rank, long untilNanos, long nowNanos) {
        if (placesTaken() >= most) {
            Ticket last = lastOfWhoHaveMoreThanTheirShare(rank);
            if (last == null) {
                return null;
            }
            last.losePlace(nowNanos);
        }
        Ticket ticket = new Ticket(who, rank, untilNanos);
        places.get(rank).add(ticket);
        byTime.add(ticket);
        return ticket;
    }

    private int placesTaken() {
        int taken = 0;
        for (SequencedSet<Ticket> its : places) {
            taken += its.size();
        }
        return taken;
    }

    /** Null if that is the rank of the newcomer. */
    private @Nullable Ticket lastOfWhoHaveMoreThanTheirShare(int newcomers) {
        for (int rank = places.size() - 1; rank >= 0; rank--) {
            int its = places.get(rank).size() + (rank == newcomers ? 1 : 0);
            if (its > share) {
                return rank == newcomers ? null : places.get(rank).getLast();
            }
        }
        return null;
    }

    /** Gives out who came first of the lowest rank, of those that still have time; null if there is nobody. */
    @Nullable
    T next(long nowNanos) {
        for (int rank = 0; rank < places.size(); rank++) {
            T next = next(rank, _ -> QueueTurn.Answer.GO, nowNanos);
            if (next != null) {
                return next;
            }
        }
        return null;
    }

    /** Gives out who came first of a rank, of those that still have time and may go; null if there is nobody. */
    @Nullable
    T next(int rank, Function<T, QueueTurn.Answer> ask, long nowNanos) {
        int passedOver = 0;
        for (Ticket ticket : places.get(rank)) {
            if (ticket.untilNanos - nowNanos <= 0) {
                continue;
            }
            switch (ask.apply(ticket.who)) {
                case GO -> {
                    ticket.leave();
                    return ticket.who;
                }
                case ALL_WAIT -> {
                    return null;
                }
                case ONE_WAITS -> {
                    if (++passedOver == MOST_PASSED_OVER) {
                        return null;
                    }
                }
            }
        }
        return null;
    }

    /** Gives out whose time was over first; null if everybody has time. */
    @Nullable
    T overdue(long nowNanos) {
        if (byTime.isEmpty() || byTime.first().untilNanos - nowNanos > 0) {
            return null;
        }
        Ticket first = byTime.first();
        first.leave();
        return first.who;
    }

    /**
     * Gives out all of whom {@code isSo}, in the order in which they came, whether or not they have time. Who leaves
     * because of those before is not given out, nor is anybody who comes meanwhile.
     */
    void giveOut(Predicate<T> isSo, Consumer<T> to) {
        List<Ticket> all = new ArrayList<>(byTime);
        all.sort(Comparator.comparingLong(ticket -> ticket.number));
        for (Ticket ticket : all) {
            if (byTime.contains(ticket) && isSo.test(ticket.who)) {
                ticket.leave();
                to.accept(ticket.who);
            }
        }
    }

    /** How many wait. */
    int size() {
        return byTime.size();
    }

    /** When {@link #overdue} is to be asked next; meaningful while somebody waits. */
    long wakeNanos() {
        return byTime.first().untilNanos;
    }
}
