package io.headgate.autoscale.backtest;

import java.util.List;

/**
 * A way to choose the size of one service, tried with several settings at once, since what they remember of the load is
 * the same. Sizes and demand are in steps of size; a size is a whole number of them, at least 1. Confined to its owner.
 */
interface SimulatedPolicy {
    /** One for each setting, for people. */
    List<String> settings();

    /**
     * Hears the next minutes, and has each setting order what it wants at each of them.
     *
     * @param runs one for each setting
     */
    void play(DemandChunk chunk, PolicyRun[] runs);
}
