package io.headgate.limit;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A table with one token bucket per key, all with the same {@link BucketAllowance}. Any thread may use it, through its
 * own {@link TokenClaim}. Memory is fixed: 32 to 64 bytes per key of capacity.
 *
 * <p>A bucket that is full says nothing that its absence would not, so a new key may have its place. A bucket that is
 * in use is never given up: whoever forgets it gives its owner a new burst. When a new key finds no place, it shares
 * one bucket with all others that find none, and {@link #crowdedOut} counts that. A table with as many keys as it was
 * made for crowds out about one in 50,000.
 *
 * <h2>How</h2>
 *
 * <p>A place is two words beside each other, the key and the mark that {@link BucketAllowance} explains. Places stand
 * in sets of {@value #WAYS}; a key's hash says in which set it is looked for, and from where on. A place that once had
 * a key always has one, so the search ends at the first that never had any.
 *
 * <p>Taking from a bucket that is there needs no lock: a compare-and-set of its mark. It fails if the place has got
 * another owner since the mark was read, because marks of a place never repeat: a place is given away when its mark
 * lies before {@code full}, and whatever is written later lies there or behind. Adding a key takes a lock, so that two
 * threads cannot give it two buckets. A thread waits for that lock even if its holder has been preempted: falling back
 * to the shared bucket would give the key a second burst.
 */
public final class TokenBuckets {
    private static final int WAYS = 32;
    /** The maximum number of locks, each of which guards many sets. */
    private static final int LOCKS = 64;
    /** The greatest number of keys: a gigabyte or so. */
    public static final int MOST_KEYS = 10_000_000;

    /** The mark of a place that is changing hands. */
    private static final long MOVING = Long.MAX_VALUE;
    /** Stands where no key has been, and at the shared bucket. */
    private static final long NOBODY = 0;

    private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);

    private final BucketAllowance allowance;
    /** Key and mark of each place in turn; the last place is the shared bucket. */
    private final long[] words;

    private final int sets;
    private final int shared;
    private final Object[] locks;
    private final LongAdder crowdedOut = new LongAdder();
    private final LongAccumulator greatestEvictedMark = new LongAccumulator(Math::max, Long.MIN_VALUE);

    /** @param keys how many can be told apart, {@code 1..MOST_KEYS}; 0: all keys share a single bucket */
    public TokenBuckets(BucketAllowance allowance, int keys) {
        this.allowance = allowance;
        sets = sets(keys);
        shared = 2 * WAYS * sets;
        words = new long[shared + 2];
        locks = Stream.generate(Object::new).limit(Math.min(sets, LOCKS)).toArray();
        // The shared bucket begins as full as its allowance lets it.
        words[shared + 1] = Long.MIN_VALUE;
    }

    private static int sets(int keys) {
        if (keys < 0 || keys > MOST_KEYS) {
            throw new IllegalArgumentException("keys: " + keys + " (expected: 0.." + MOST_KEYS + ")");
        }
        return keys == 0 ? 0 : Math.max(1, Integer.highestOneBit(4 * keys - 1) / WAYS);
    }

    /** What each bucket gets. */
    public BucketAllowance allowance() {
        return allowance;
    }

    /** How many requests have had to share a bucket because there was no place for their key. */
    public long crowdedOut() {
        return crowdedOut.sum();
    }

    /** How many buckets are in use: they are not full. Looks at every place; the shared one counts, too. */
    public int inUse(long nowNanos) {
        BucketAllowance.Terms terms = allowance.at(nowNanos);
        long full = terms.full(terms.refilled(nowNanos));
        int count = mark(shared) > full ? 1 : 0;
        for (int place = 0; place < shared; place += 2) {
            if (key(place) != NOBODY && mark(place) > full) {
                count++;
            }
        }
        return count;
    }

    /** Returns a table for another number of keys with the same allowance and balances, or this one if it fits. */
    public TokenBuckets resized(int keys, long nowNanos) {
        if (sets(keys) == sets) {
            return this;
        }
        var next = new TokenBuckets(allowance, keys);
        if (keys > 0 && sets > 0) {
            new BucketBalances(next, nowNanos).lowerTo(new BucketBalances(this, nowNanos).all());
        }
        return next;
    }

    /**
     * Returns the keys whose mark is greater than {@code mark}, with {@link BucketBalances#OVERFLOW} for that bucket.
     */
    LongStream keysBeyond(long mark) {
        LongStream.Builder keys = LongStream.builder();
        for (int place = 0; place <= shared; place += 2) {
            if ((place == shared || key(place) != NOBODY) && mark(place) > mark) {
                keys.add(key(place));
            }
        }
        return keys.build();
    }

    /** Returns a key's mark without giving it a place: {@link Long#MIN_VALUE} if it has none. */
    long markOf(long hash) {
        if (sets == 0 || hash == BucketBalances.OVERFLOW) {
            return mark(shared);
        }
        for (int i = 0; i < WAYS; i++) {
            int place = place(set(hash), hash, i);
            long mark = mark(place);
            if (key(place) == hash && !isMoving(mark)) {
                return mark;
            }
            if (key(place) == NOBODY) {
                break;
            }
        }
        return Long.MIN_VALUE;
    }

    /** Returns the greatest mark of the buckets whose places went to other keys; {@link Long#MIN_VALUE} for none. */
    long greatestEvictedMark() {
        return greatestEvictedMark.get();
    }

    int placeOrOverflow(long hash, long full) {
        return hash == BucketBalances.OVERFLOW ? shared : place(hash, full);
    }

    /** Returns whether a place is the bucket of the keys that found no other. */
    boolean isOverflow(int place) {
        return sets > 0 && place == shared;
    }

    /**
     * The place of a key's bucket. It may change hands before the caller uses it, but then its mark is another one.
     *
     * @param full the mark of a full bucket at the time
     */
    int place(long hash, long full) {
        if (sets == 0) {
            return shared;
        }
        long key = name(hash);
        int set = set(hash);
        for (int i = 0; i < WAYS; i++) {
            int place = place(set, hash, i);
            long there = key(place);
            if (there == key && !isMoving(mark(place))) {
                return place;
            }
            if (there == key || there == NOBODY) {
                break;
            }
        }
        return settle(key, set, hash, full);
    }

    /** Whether a place is that of a key. To be asked after its mark was read. */
    boolean isOf(int place, long hash) {
        return place == shared || key(place) == name(hash);
    }

    long mark(int place) {
        return (long) WORD.getVolatile(words, place + 1);
    }

    static boolean isMoving(long mark) {
        return mark == MOVING;
    }

    boolean move(int place, long from, long to) {
        return WORD.compareAndSet(words, place + 1, from, to);
    }

    private long key(int place) {
        return (long) WORD.getAcquire(words, place);
    }

    private static long name(long hash) {
        return hash == NOBODY ? 1 : hash;
    }

    private int set(long hash) {
        return (int) (hash >>> 32) & (sets - 1);
    }

    private static int place(int set, long hash, int i) {
        return 2 * (set * WAYS + ((int) hash + i & WAYS - 1));
    }

    /** Gives a new key a place; the shared one if there is no other. */
    private int settle(long key, int set, long hash, long full) {
        synchronized (locks[set & LOCKS - 1]) {
            for (int place = free(key, set, hash, full); place >= 0; place = free(key, set, hash, full)) {
                long mark = mark(place);
                if (key(place) == key) {
                    return place;
                }
                boolean evicts = key(place) != NOBODY && mark < full;
                if (evicts) {
                    greatestEvictedMark.accumulate(mark);
                }
                // The move fails if another thread has just used the last owner's bucket.
                if ((evicts || key(place) == NOBODY) && move(place, mark, MOVING)) {
                    WORD.setRelease(words, place, key);
                    WORD.setVolatile(words, place + 1, full);
                    return place;
                }
            }
            crowdedOut.increment();
            return shared;
        }
    }

    /** The place that has the key, or else the first that it could have; -1 if there is none. */
    private int free(long key, int set, long hash, long full) {
        int free = -1;
        for (int i = 0; i < WAYS; i++) {
            int place = place(set, hash, i);
            long there = key(place);
            if (there == key) {
                return place;
            }
            if (free < 0 && (there == NOBODY || mark(place) < full)) {
                free = place;
            }
            if (there == NOBODY) {
                break;
            }
        }
        return free;
    }

    /** For tests: no key has two places. */
    void checkInvariants() {
        for (int set = 0; set < sets; set++) {
            for (int i = 0; i < WAYS; i++) {
                for (int j = 0; j < i; j++) {
                    long key = key(place(set, 0, i));
                    if (key != NOBODY && key == key(place(set, 0, j))) {
                        throw new AssertionError("key " + key + " has two places in set " + set);
                    }
                }
            }
        }
    }
}
