package io.headgate.simulation;

/**
 * The summary of one simulation run: its number of events, simulated duration, hash and probe counts.
 *
 * @param events how many times a node or a client was called
 * @param simulatedNanos how long it was for those in it
 * @param hash over everything that happened: the same for the same plan
 * @param tally what the probes said
 */
record RunSummary(long events, long simulatedNanos, long hash, ProbeCounts tally) {}
