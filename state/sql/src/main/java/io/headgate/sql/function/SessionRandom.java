package io.headgate.sql.function;

import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The random numbers of one session. After {@code setseed}, {@link #nextDouble} repeats PostgreSQL's sequence for that
 * seed, which comes from xoroshiro128** (Blackman and Vigna, 2018). Other methods, and so UUIDs, are never affected
 * and cannot be predicted. Confined to the session's thread.
 */
public final class SessionRandom implements RandomGenerator {
    private static final int FRACTION_BITS = 52;

    private final Supplier<RandomGenerator> source;
    private final Supplier<RandomGenerator> secureSource;
    private boolean isSeeded;
    private long low;
    private long high;

    public SessionRandom(Supplier<RandomGenerator> source, Supplier<RandomGenerator> secureSource) {
        this.source = source;
        this.secureSource = secureSource;
    }

    /** Starts the sequence for a seed from -1 to 1. */
    public void seed(double seed) {
        var splitMix = new SplittableRandom((long) (((1L << FRACTION_BITS) - 1) * seed));
        low = splitMix.nextLong();
        high = splitMix.nextLong();
        isSeeded = true;
    }

    @Override
    public long nextLong() {
        return secureSource.get().nextLong();
    }

    @Override
    public double nextDouble() {
        long bits = isSeeded ? nextSeeded() : source.get().nextLong();
        return Math.scalb((double) (bits >>> (Long.SIZE - FRACTION_BITS)), -FRACTION_BITS);
    }

    private long nextSeeded() {
        long result = Long.rotateLeft(low * 5, 7) * 9;
        long mixed = high ^ low;
        low = Long.rotateLeft(low, 24) ^ mixed ^ (mixed << 16);
        high = Long.rotateLeft(mixed, 37);
        return result;
    }
}
