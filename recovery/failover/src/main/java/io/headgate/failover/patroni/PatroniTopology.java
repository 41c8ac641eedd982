package io.headgate.failover.patroni;

import java.time.Duration;

/**
 * A strategy for moving the primary between sites under Patroni. Each method is idempotent and returns when it has
 * taken effect.
 */
sealed interface PatroniTopology permits PatroniSingleCluster, PatroniStandbyClusters {
    /** Covers the expiry of a lost leader's key, by default 30 s, and a few HA loops. */
    Duration TIMEOUT = Duration.ofMinutes(2);

    /** Ends the writes at a site that is the primary, or prepares for that, and returns a description. */
    String demote(String site);

    /** Makes a site the primary. */
    void promote(String site);

    /** Waits for a promotion that has been requested and has not taken effect yet. */
    void settle(String site);

    /** Makes a site replicate from the primary, as far as Patroni does not do that by itself. */
    void follow(String site, String primary);
}
