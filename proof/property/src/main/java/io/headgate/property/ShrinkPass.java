package io.headgate.property;

/**
 * One strategy for shrinking a failing test case. A pass is tried at one position at a time, so that the shrinker can
 * interleave passes and abandon one that makes no progress.
 */
interface ShrinkPass {
    /** How many places there are to try it from in the shrinker's target. */
    int places(Trial target);

    /** Tries it from a place of the shrinker's present target; whatever succeeds becomes the new target. */
    void tryFrom(int place, Shrinker shrinker);
}
