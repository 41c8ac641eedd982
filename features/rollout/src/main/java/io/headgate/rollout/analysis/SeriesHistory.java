package io.headgate.rollout.analysis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The past of one signal of one subject, and the test of its present against it. Confined to one thread. */
final class SeriesHistory {
    /** At this age the past is halved, so that it follows the traffic. */
    private static final double MAX_PAST_SECONDS = 120;

    /**
     * A new route may fail this many times as often as its whole host did, because it may have taken those requests.
     */
    private static final double INHERITED_FAILURES = 1.5;

    private final SignalModel model;
    private final CusumScore test = new CusumScore();
    private SignalReading latest;

    /** The first intervals, until they become the past. */
    private final List<FailureTally> first = new ArrayList<>(0);

    private FailureTally past = FailureTally.ZERO;
    private double pastSeconds;

    /** Replaces {@link #past} while a problem lasts that began before the candidate; otherwise null. */
    private @Nullable FailureTally inherited;

    private FailureTally lastInterval = FailureTally.ZERO;

    /** @param idleSeconds the time for which the subject has been watched without a reading */
    SeriesHistory(SignalReading reading, double idleSeconds, boolean isCandidate) {
        latest = reading;
        model = SignalModel.of(reading.signal());
        pastSeconds = Math.min(idleSeconds, MAX_PAST_SECONDS);
        if (isCandidate) {
            test.arm();
        }
    }

    private boolean isCheck() {
        return model.cause() == SignalModel.Cause.CHECK;
    }

    private FailureTally take(@Nullable SignalReading reading) {
        latest = reading == null ? latest : reading;
        lastInterval = reading == null ? FailureTally.ZERO : reading.counts();
        return lastInterval;
    }

    /** Records one of the first intervals. */
    void learn(@Nullable SignalReading reading, double seconds) {
        FailureTally counts = take(reading);
        pastSeconds += seconds;
        if (counts.total() > 0 && !isCheck()) {
            first.add(counts);
        }
    }

    /** Makes the first intervals the past, except for the bursts among them. */
    void endLearning() {
        if (!first.isEmpty()) {
            first.sort(Comparator.comparingDouble(FailureTally::rate));
            remember(first, first.get(first.size() / 2).rate());
            first.clear();
        }
    }

    private void remember(List<FailureTally> intervals, double usualRate) {
        for (FailureTally interval : intervals) {
            if (!interval.exceeds(usualRate)) {
                past = past.plus(interval);
            }
        }
    }

    /** Notes that another candidate has replaced the current one, whose evidence counts only if the harm continues. */
    void rearm() {
        test.rearm();
    }

    /** Notes that the node has begun or ceased to serve the candidate. */
    void serve(boolean isCandidate) {
        if (isCandidate) {
            boolean isFailing = isCheck()
                    ? lastInterval.failed() > 0
                    : test.level(Double.MAX_VALUE) != null && lastInterval.failed() > 0;
            inherited = isFailing ? test.recent().plus(lastInterval) : null;
            test.arm();
        } else {
            inherited = null;
            test.reset();
        }
    }

    /**
     * Tests an interval.
     *
     * @param reading null if the subject had no traffic, or passed its check
     * @param parent the history of the reading's parent, or null
     */
    void step(
            @Nullable SignalReading reading,
            @Nullable SeriesHistory parent,
            double seconds,
            boolean isCandidate,
            double threshold) {
        FailureTally counts = take(reading);
        if (isCheck()) {
            inherited = counts.failed() == 0 ? null : inherited;
            // A check that has just begun to fail is as suspicious as one that failed from the start.
            if (counts.failed() > 0 && isCandidate && test.recent().failed() == 0) {
                test.arm();
            }
            if (inherited == null) {
                var _ = test.add(
                        new FailureTally(1, counts.failed()),
                        counts.failed() > 0 ? seconds : -seconds,
                        seconds,
                        threshold);
            }
            return;
        }
        if (counts.total() > 0) {
            double usual = ratio(past, counts, parent, seconds);
            if (usual <= -seconds) {
                inherited = null;
            }
            double ratio = inherited == null ? usual : ratio(inherited, counts, parent, seconds);
            List<FailureTally> normal = test.add(counts, ratio, seconds, threshold);
            if (!isCandidate) {
                remember(normal, past.rate());
            }
        }
        if (!isCandidate && test.recent().total() == 0) {
            age(seconds);
        }
    }

    private void age(double seconds) {
        pastSeconds += seconds;
        if (pastSeconds > MAX_PAST_SECONDS) {
            past = new FailureTally(past.total() / 2, past.failed() / 2);
            pastSeconds /= 2;
        }
    }

    private double ratio(FailureTally reference, FailureTally counts, @Nullable SeriesHistory parent, double seconds) {
        double failures = counts.failed();
        if (model.cause() == SignalModel.Cause.CLIENT) {
            failures = Math.clamp(perSecond(past.successes()) * seconds - (double) counts.successes(), 0, failures);
        } else if (past.total() == 0 && parent != null) {
            failures = Math.max(0, failures - INHERITED_FAILURES * parent.perSecond(parent.past.failed()) * seconds);
        }
        return model.logLikelihoodRatio(reference, test.recent().rate(), (double) counts.successes(), failures);
    }

    private double perSecond(long count) {
        return pastSeconds == 0 ? 0 : count / pastSeconds;
    }

    /** Returns the series of its parent, or null. */
    @Nullable
    String parent() {
        return latest.parent();
    }

    /** Returns null if the series is normal. */
    @Nullable
    SignalAnomaly anomaly(double threshold) {
        SignalAnomaly.Level level = test.level(threshold);
        return level == null
                ? null
                : new SignalAnomaly(
                        latest.series(),
                        latest.parent(),
                        latest.subject(),
                        latest.signal(),
                        level,
                        test.recent(),
                        inherited == null ? past : inherited);
    }
}
