package io.headgate.dns.rollover;

import java.time.Duration;

/**
 * The result of {@link KeyRollover#step}.
 *
 * @param changed whether {@code ring} has to be stored before it or the status is used
 * @param nextCheck the longest pause before the next step
 */
public record RolloverStep(KeyRing ring, boolean changed, RolloverStatus status, Duration nextCheck) {}
