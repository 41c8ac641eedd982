package io.headgate.autoscale.metrics;

import java.time.Instant;

/** Where samples come from. Blocking; each call is made on a virtual thread, and ends when that is interrupted. */
public interface UsageSource {
    /**
     * What is known of the time from {@code since} to before {@code until}; what is missing is not there. Samples come
     * late, some by a minute: ask for the last minutes again each time. One that comes twice counts once.
     */
    UsageReading read(Instant since, Instant until) throws InterruptedException;
}
