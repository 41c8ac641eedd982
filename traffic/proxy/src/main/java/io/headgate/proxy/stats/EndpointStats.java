package io.headgate.proxy.stats;

import org.jspecify.annotations.Nullable;

/** The request and connection counters of one endpoint: of one worker, or of all. Not thread-safe. */
public final class EndpointStats {
    public long connects;
    public long connectFailures;
    public long requests;
    public long failures;
    public long closedWhenDown;
    public int openConnections;
    public int idleConnections;
    public int boundClients;
    public int inFlight;
    public int pending;
    /** The reason for the last change of the endpoint's health status; empty before the first. */
    public String healthReason = "";
    /**
     * Null until an attempt has ended, so a worker has one only for the endpoints that it has used since its counters
     * were last moved. That of a total is replaced rather than changed, so copies share it.
     */
    private @Nullable AttemptCounts attempts;

    /**
     * Counts an attempt of an HTTP request on a worker.
     *
     * @param status that of the response; 0 if there was none
     * @param latencyNanos the time until the response head, or else until the attempt ended
     */
    public void attemptEnded(int status, boolean hasFailed, long latencyNanos) {
        if (attempts == null) {
            attempts = new AttemptCounts();
        }
        attempts.add(status, hasFailed, latencyNanos);
    }

    /** Returns the finished attempts of HTTP requests, or null if there was none. */
    public @Nullable AttemptCounts attempts() {
        return attempts;
    }

    /** Returns whether there are no connections, requests or bound clients. */
    public boolean isUnused() {
        return openConnections == 0 && inFlight == 0 && pending == 0 && boundClients == 0;
    }

    /** Adds the cumulative counters to {@code total}, and resets them. */
    public void moveCountersTo(EndpointStats total) {
        total.connects += connects;
        total.connectFailures += connectFailures;
        total.requests += requests;
        total.failures += failures;
        total.closedWhenDown += closedWhenDown;
        if (attempts != null) {
            if (total.attempts != null) {
                attempts.add(total.attempts);
            }
            total.attempts = attempts;
            attempts = null;
        }
        connects = 0;
        connectFailures = 0;
        requests = 0;
        failures = 0;
        closedWhenDown = 0;
    }

    /** Overwrites the cumulative counters and the health reason of {@code copy}. */
    public void copyCountersTo(EndpointStats copy) {
        copy.connects = connects;
        copy.connectFailures = connectFailures;
        copy.requests = requests;
        copy.failures = failures;
        copy.closedWhenDown = closedWhenDown;
        copy.attempts = attempts;
        copy.healthReason = healthReason;
    }

    public void addGaugesTo(EndpointStats total) {
        total.openConnections += openConnections;
        total.idleConnections += idleConnections;
        total.boundClients += boundClients;
        total.inFlight += inFlight;
        total.pending += pending;
    }

    /** Connections established. */
    public long connects() {
        return connects;
    }

    public long connectFailures() {
        return connectFailures;
    }

    /** Attempts sent to the endpoint. */
    public long requests() {
        return requests;
    }

    /** Attempts that ended in a reset, a timeout or a 5xx. */
    public long failures() {
        return failures;
    }

    public int openConnections() {
        return openConnections;
    }

    public int idleConnections() {
        return idleConnections;
    }

    /** Clients that have connections of their own, because they authenticate with NTLM or Negotiate. */
    public int boundClients() {
        return boundClients;
    }

    public int inFlight() {
        return inFlight;
    }

    /** Exchanges waiting for a connection. */
    public int pending() {
        return pending;
    }
}
