package io.headgate.bench.load;

/**
 * The results that a load generator reports for one run.
 *
 * @param completed requests answered
 * @param errors connections, reads, writes and timeouts that failed, and answers that were not a success
 * @param requestsPerSecond completed over the generator's own time
 * @param p50Micros median latency of a request
 * @param p99Micros latency that 1% of the requests exceeded
 * @param maxMicros the highest latency; NaN if it was not recorded
 */
public record LoadResult(
        long completed, long errors, double requestsPerSecond, double p50Micros, double p99Micros, double maxMicros) {
    public LoadResult(long completed, long errors, double requestsPerSecond, double p50Micros, double p99Micros) {
        this(completed, errors, requestsPerSecond, p50Micros, p99Micros, Double.NaN);
    }
}
