package io.headgate.rollout.analysis;

import io.headgate.configuration.rollout.RolloutSignal;

/**
 * The test of one signal: the rise in its failure rate that is tolerated, and the rise that is to be detected.
 *
 * @param margin added to the past rate to get the rate of a harmless change
 * @param effect added to twice the odds of that rate to get the rate of a harmful one
 */
public record SignalModel(Cause cause, double margin, double effect) {
    private static final SignalModel ERRORS = new SignalModel(Cause.SERVER, 0.001, 0.008);
    private static final SignalModel DEGRADATION = new SignalModel(Cause.SERVER, 0.03, 0.2);
    private static final SignalModel REJECTIONS = new SignalModel(Cause.CLIENT, 0.02, 0.1);
    private static final SignalModel CHECK = new SignalModel(Cause.CHECK, 0, 0);

    /** The standard deviations by which a past rate is raised, so that a short past causes no alarm. */
    private static final double CONFIDENCE = 1.5;

    /** The attempts, one of them failed, that are assumed before the first one. */
    private static final double PRIOR_ATTEMPTS = 10;

    /** A subject that already fails this often cannot show harm. */
    private static final double BROKEN_RATE = 0.9;

    /** The origin of a signal's failures. */
    public enum Cause {
        SERVER,
        /** Clients can cause any number of them, so only those count that replace successes. */
        CLIENT,
        /** The signal is a state, which passes or fails. */
        CHECK
    }

    public static SignalModel of(RolloutSignal signal) {
        return switch (signal) {
            case SERVER_ERRORS, LAYER4 -> ERRORS;
            case LATENCY, RETRIES -> DEGRADATION;
            case CLIENT_ERRORS, NOT_FOUND, REDIRECTS, CONNECTIONS, DNS -> REJECTIONS;
            case HEALTH, CERTIFICATE, LISTENER, READINESS -> CHECK;
        };
    }

    /**
     * Returns the log-likelihood ratio of an interval's counts: positive if a harmful change explains them better than
     * a harmless one.
     *
     * @param reference the counts that the subject has without the change
     */
    public double logLikelihoodRatio(FailureTally reference, double successes, double failures) {
        return logLikelihoodRatio(reference, /* recentRate= */ 0, successes, failures);
    }

    /**
     * Like the shorter form, but takes a harmful change to cause at least half the recent failure rate. A few successes
     * then show that a burst has ended, although they would be too few to rule out the smallest harm.
     */
    public double logLikelihoodRatio(FailureTally reference, double recentRate, double successes, double failures) {
        double squared = CONFIDENCE * CONFIDENCE;
        double upper = reference.failed() + squared / 2 + CONFIDENCE * Math.sqrt(reference.failed() + squared / 4);
        double harmless = Math.max(reference.rate(), upper / (reference.total() + PRIOR_ATTEMPTS)) + margin;
        if (harmless >= BROKEN_RATE) {
            return 0;
        }
        double doubled = 2 * harmless / (1 + harmless);
        double harmful = Math.max(doubled + effect * (1 - doubled), recentRate / 2);
        return failures * Math.log(harmful / harmless) + successes * Math.log((1 - harmful) / (1 - harmless));
    }
}
