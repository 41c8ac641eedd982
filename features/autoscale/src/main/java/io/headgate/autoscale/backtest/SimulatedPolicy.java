package io.headgate.autoscale.backtest;

import java.util.List;

/**
 * A baseline policy as a backtest simulates it for one service. It runs several settings at once, because they
 * share the same load history. Sizes and demand are measured in size steps; a size is a whole number of steps, at least
 * 1. Confined to its owner.
 */
interface SimulatedPolicy {
    /** One for each setting, for people. */
    List<String> settings();

    /** Does the work on the next minutes that all settings share. */
    void observe(DemandChunk chunk);

    /**
     * Orders the sizes of one setting in the chunk that was observed last. A setting plays all chunks or none.
     *
     * @param setting an index of {@link #settings}
     */
    void play(int setting, DemandChunk chunk, PolicyRun run);
}
