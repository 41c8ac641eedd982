package io.headgate.store;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The holders and waiters of one resource. Confined to its {@link LockTable}.
 *
 * <p>Most resources are rows with one holder and no waiter, which need no collection. A table can have thousands of
 * holders, so a shared resource counts them by mode, and a grant does not visit them.
 */
final class LockQueue {
    /** The modes of one owner, never 0, in a doubly linked list. */
    static final class Hold {
        int modes;
        private final LockOwnerState owner;
        private @Nullable Hold previous;
        private @Nullable Hold next;

        private Hold(LockOwnerState owner) {
            this.owner = owner;
        }
    }

    /** A place in the queue. */
    static final class Wait {
        final LockOwnerState owner;
        final LockQueue queue;
        final LockItem item;
        final long sinceNanos;

        /** The earlier waits that this one no longer yields to, because that would close a cycle. */
        final Set<Wait> passed = new HashSet<>();

        private Wait(LockOwnerState owner, LockQueue queue, LockItem item, long sinceNanos) {
            this.owner = owner;
            this.queue = queue;
            this.item = item;
            this.sinceNanos = sinceNanos;
        }

        private boolean yieldsTo(Wait earlier) {
            return item.isFair() && (earlier.item.modes() & item.conflicts()) != 0 && !passed.contains(earlier);
        }
    }

    final Bytes resource;
    private @Nullable Hold first;

    /** The number of holders of each mode; null until there is a second holder. */
    private int @Nullable [] counts;

    private List<Wait> waits = List.of();

    LockQueue(Bytes resource) {
        this.resource = resource;
    }

    boolean isUnused() {
        return first == null && waits.isEmpty();
    }

    List<Wait> waits() {
        return waits;
    }

    /** Returns whether an item can be granted to an owner that is not in this queue, and holds these modes. */
    boolean admits(LockItem item, int heldModes) {
        int ahead = item.isFair() ? placeFor(heldModes) : 0;
        for (int i = 0; i < ahead; i++) {
            if ((waits.get(i).item.modes() & item.conflicts()) != 0) {
                return false;
            }
        }
        return !othersHold(item.conflicts(), heldModes);
    }

    boolean admits(Wait wait) {
        return !othersHold(wait.item.conflicts(), wait.owner.modesOn(this))
                && waitsBlocking(wait, 1).isEmpty();
    }

    private int placeFor(int heldModes) {
        int place = heldModes == 0 ? waits.size() : 0;
        while (place < waits.size() && (waits.get(place).item.conflicts() & heldModes) == 0) {
            place++;
        }
        return place;
    }

    private boolean othersHold(int modes, int ownModes) {
        if (counts == null) {
            return first != null && ownModes == 0 && (first.modes & modes) != 0;
        }
        for (int rest = modes; rest != 0; rest &= rest - 1) {
            int bit = Integer.numberOfTrailingZeros(rest);
            if (counts[bit] > ((ownModes >>> bit) & 1)) {
                return true;
            }
        }
        return false;
    }

    List<LockOwnerState> holdersBlocking(Wait wait, int limit) {
        List<LockOwnerState> found = new ArrayList<>();
        for (Hold hold = first; hold != null && found.size() < limit; hold = hold.next) {
            if (hold.owner != wait.owner && (hold.modes & wait.item.conflicts()) != 0) {
                found.add(hold.owner);
            }
        }
        return found;
    }

    List<Wait> waitsBlocking(Wait wait, int limit) {
        List<Wait> found = new ArrayList<>();
        for (int i = 0; waits.get(i) != wait && found.size() < limit; i++) {
            if (wait.yieldsTo(waits.get(i))) {
                found.add(waits.get(i));
            }
        }
        return found;
    }

    void enqueue(LockOwnerState owner, LockItem item, long nowNanos) {
        if (waits.isEmpty()) {
            waits = new ArrayList<>();
        }
        var wait = new Wait(owner, this, item, nowNanos);
        waits.add(placeFor(owner.modesOn(this)), wait);
        owner.wait = wait;
    }

    void dequeue(Wait wait) {
        waits.remove(wait);
        wait.passed.clear();
        wait.owner.wait = null;
    }

    /** Replaces the modes that an owner holds. */
    void assign(LockOwnerState owner, int modes) {
        Hold hold = owner.holds.get(this);
        if (hold == null) {
            hold = link(owner);
        }
        count(hold.modes, -1);
        count(modes, 1);
        hold.modes = modes;
        if (modes == 0) {
            unlink(hold);
        }
    }

    private Hold link(LockOwnerState owner) {
        var hold = new Hold(owner);
        if (first != null) {
            first.previous = hold;
            if (counts == null) {
                counts = new int[Integer.SIZE];
                count(first.modes, 1);
            }
        }
        hold.next = first;
        first = hold;
        owner.holds.put(this, hold);
        return hold;
    }

    private void unlink(Hold hold) {
        if (hold.previous == null) {
            first = hold.next;
        } else {
            hold.previous.next = hold.next;
        }
        if (hold.next != null) {
            hold.next.previous = hold.previous;
        }
        hold.owner.holds.remove(this);
    }

    private void count(int modes, int change) {
        for (int rest = modes; counts != null && rest != 0; rest &= rest - 1) {
            counts[Integer.numberOfTrailingZeros(rest)] += change;
        }
    }
}
