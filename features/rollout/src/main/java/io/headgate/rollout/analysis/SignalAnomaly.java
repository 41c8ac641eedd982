package io.headgate.rollout.analysis;

import io.headgate.configuration.rollout.RolloutSignal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A signal that has become worse on one node. Stored as JSON.
 *
 * @param series as in {@link SignalReading}, like {@code parent} and {@code subject}
 * @param recent the counts since it became worse, of the last intervals only; of a check, the intervals themselves
 * @param past the counts that it is compared with
 */
public record SignalAnomaly(
        String series,
        @Nullable String parent,
        String subject,
        RolloutSignal signal,
        Level level,
        FailureTally recent,
        FailureTally past) {
    /** Starts the subject of a health anomaly that is about one endpoint. */
    static final String NEW_ENDPOINT = "new endpoint ";

    /** A rise this many times as large as another is not the same problem. */
    private static final int COMPARABLE = 3;

    /** The rise from which clients notice an outage. */
    private static final double SEVERE_RISE = 0.2;

    private static final double DECISIVE_RISE = 0.5;

    /** The strength of the evidence. */
    public enum Level {
        /** Enough to explain the same anomaly on another node. */
        SLIGHT,
        /** Enough to delay a stage. */
        SUSPECT,
        /** Enough to roll back. */
        ALARM
    }

    /** Returns the increase of the failure rate. */
    public double rise() {
        return recent.rate() - past.rate();
    }

    /** Returns whether it amounts to an outage, during which other problems cannot be seen. */
    public boolean severe() {
        return level == Level.ALARM && rise() >= SEVERE_RISE;
    }

    /** Returns whether most attempts fail that used to succeed. */
    public boolean decisive() {
        return rise() >= DECISIVE_RISE;
    }

    /** Returns whether another node's anomalies include this one, at a comparable size. */
    public boolean isAmong(List<SignalAnomaly> others) {
        // A full list is an outage of many subjects, of which the two nodes may have listed different ones.
        boolean isFull = others.size() >= AnomalyDetector.MAX_ANOMALIES;
        return others.stream()
                .filter(other -> other.signal == signal)
                .filter(other -> isFull || other.series.equals(series) || other.series.equals(parent))
                .anyMatch(other -> other.rise() * COMPARABLE >= rise());
    }

    /** Describes it with its figures. */
    public String words() {
        String figures = recent.words() + ", before: " + (past.total() == 0 ? "no traffic" : past.words());
        return subject + ": " + signal + ": "
                + switch (signal) {
                    case SERVER_ERRORS, CLIENT_ERRORS, NOT_FOUND, REDIRECTS -> "requests " + figures;
                    case LATENCY -> "slow responses " + figures;
                    case RETRIES -> "retried requests " + figures;
                    case CONNECTIONS -> "failed connections among requests " + figures;
                    case LAYER4 -> "clients without an endpoint " + figures;
                    case DNS -> "queries " + figures;
                    case HEALTH ->
                        subject.startsWith(NEW_ENDPOINT)
                                ? "most of its requests have failed, and it is ejected"
                                : "no endpoint passes its health check";
                    case CERTIFICATE -> "no valid certificate covers this name";
                    case LISTENER -> "it had clients, and is no longer bound";
                    case READINESS -> "the node is not ready";
                };
    }
}
