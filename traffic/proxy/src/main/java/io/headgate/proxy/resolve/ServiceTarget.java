package io.headgate.proxy.resolve;

/**
 * One endpoint that SRV records name.
 *
 * @param host a host name in lower case, without a trailing dot
 * @param weight {@code 1..}{@value #MAX_WEIGHT}, relative to the targets of the same rank
 * @param rank 0 for the lowest priority number among the name's records, 1 for the next, and so on
 */
public record ServiceTarget(String host, int port, int weight, int rank) {
    /** The highest weight of an endpoint. Those of SRV records reach 65,535. */
    static final int MAX_WEIGHT = 1_000;
}
