package io.headgate.simulation;

import java.util.random.RandomGenerator;

/** A SplitMix64 random number generator with a given seed. Confined to one thread. */
final class SeededRandom implements RandomGenerator {
    private long state;

    SeededRandom(long seed) {
        state = seed;
    }

    @Override
    public long nextLong() {
        state += BitMixer.GOLDEN_GAMMA;
        return BitMixer.of(state);
    }
}
