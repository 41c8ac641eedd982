package io.headgate.balance;

/**
 * A snapshot of one endpoint's state, for status output and metrics. Immutable.
 *
 * @param available takes new work now, panic aside
 * @param consecutiveFailures failures since the last success
 * @param latencyNanos recent latency, rising at once and falling slowly; 0 if unknown
 */
public record EndpointView(
        EndpointSpec spec,
        EndpointHealth health,
        boolean ejected,
        boolean available,
        int inFlight,
        int consecutiveFailures,
        long latencyNanos) {}
