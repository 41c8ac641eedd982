package io.headgate.dns.rollover;

/**
 * A reading of the leader's clocks. Waits count only the monotonic time that passes within one process, so neither
 * skew between leaders nor a jump of a wall clock can shorten them. The wall clock determines a key's age, warnings
 * and the times shown.
 *
 * @param clockId identifies the origin of {@code monotonicMillis}: a random value that each process generates once
 * @param monotonicMillis such as {@code System.nanoTime() / 1_000_000}
 */
public record RolloverTime(long epochSecond, String clockId, long monotonicMillis) {}
