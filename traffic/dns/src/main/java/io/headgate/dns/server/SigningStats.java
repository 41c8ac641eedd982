package io.headgate.dns.server;

/**
 * The DNSSEC counters of a server.
 *
 * @param signedAhead RRsets that were signed before a query needed them
 * @param signedOnDemand RRsets that were signed while a query waited
 * @param overloaded queries that got SERVFAIL because too many others were waiting for signatures
 * @param waiting queries that are waiting for signatures now
 * @param namesLeft names whose signatures are still to be checked or made ahead; 0 between two passes
 */
public record SigningStats(long signedAhead, long signedOnDemand, long overloaded, int waiting, long namesLeft) {
    public static final SigningStats NONE = new SigningStats(0, 0, 0, 0, 0);
}
