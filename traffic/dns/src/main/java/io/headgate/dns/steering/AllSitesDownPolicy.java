package io.headgate.dns.steering;

/** The DNS response for a host when none of its sites is up. */
public enum AllSitesDownPolicy {
    /**
     * As if every site were up that is not drained, or every site if all are: more often the check is wrong than every
     * site dead.
     */
    USE_ALL,
    /** SERVFAIL: the resolver asks another server, or goes on with what it has (RFC 8767). */
    FAIL
}
