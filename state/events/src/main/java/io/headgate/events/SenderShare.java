package io.headgate.events;

/**
 * A sender's part of a subscription's limits.
 *
 * @param ratePpm millionths of the rate
 * @param concurrency requests in flight
 * @param burst attempts that may start at once
 */
public record SenderShare(int ratePpm, int concurrency, int burst) {
    public static final int FULL_RATE = 1_000_000;
    public static final SenderShare NONE = new SenderShare(0, 0, 0);
}
