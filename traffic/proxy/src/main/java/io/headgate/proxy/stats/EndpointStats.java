package io.headgate.proxy.stats;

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
