/**
 * DNS traffic steering (GeoDNS and failover): decides which sites' addresses a client gets. Sans-I/O.
 *
 * <p>A {@code SteeredHost} has addresses at several sites and a {@code SteeringPolicy} that chooses among the sites
 * that {@code SiteStates} does not list as down or drained. The policy {@code Nearest} uses a {@code SiteMap}, which
 * orders the sites for each client network; {@code dns.map} computes such maps. {@code PrefixTable} finds a client's
 * network and the EDNS Client Subnet scope (RFC 7871) of the answer. {@code SiteChoice} explains a decision to an
 * operator.
 *
 * <p>The caller applies hysteresis before it changes {@code SiteStates}. Clients follow a change within the host's TTL.
 */
@NullMarked
package io.headgate.dns.steering;

import org.jspecify.annotations.NullMarked;
