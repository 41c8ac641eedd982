package io.headgate.rollout.analysis;

import io.headgate.dns.server.DnsListenerStats;
import io.headgate.proxy.stats.ProxyStats;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Map;

/**
 * A node's counters and state at one instant.
 *
 * @param dns the counters of each DNS address
 * @param isReady whether {@code /ready} succeeds
 * @param now wall-clock time, for the validity of certificates
 */
public record NodeCounters(
        ProxyStats proxy, Map<InetSocketAddress, DnsListenerStats> dns, boolean isReady, Instant now) {}
