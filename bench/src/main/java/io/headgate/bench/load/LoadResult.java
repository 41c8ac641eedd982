package io.headgate.bench.load;

/**
 * The results that a load generator reports for one run.
 *
 * @param completed requests answered
 * @param errors connections, reads, writes and timeouts that failed, and answers that were not a success
 * @param requestsPerSecond completed over the generator's own time
 * @param p50Micros median latency of a request
 * @param p99Micros latency that 1% of the requests exceeded
 */
public record LoadResult(long completed, long errors, double requestsPerSecond, double p50Micros, double p99Micros) {}
