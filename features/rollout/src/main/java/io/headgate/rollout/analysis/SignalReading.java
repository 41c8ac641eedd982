package io.headgate.rollout.analysis;

import io.headgate.configuration.rollout.RolloutSignal;
import org.jspecify.annotations.Nullable;

/**
 * The counts of one signal of one subject in one interval. A check has a reading only while it fails.
 *
 * @param series identifies the subject on all nodes, with and without the candidate
 * @param parent the series that includes this one, as a host includes its routes; null for none
 * @param subject names it for operators, such as {@code pool shop at east}
 */
public record SignalReading(
        String series, @Nullable String parent, String subject, RolloutSignal signal, FailureTally counts) {

    /** Returns a reading without a parent, whose subject also identifies it. */
    public static SignalReading of(String subject, RolloutSignal signal, FailureTally counts) {
        return new SignalReading(subject, /* parent= */ null, subject, signal, counts);
    }
}
