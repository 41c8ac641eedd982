/**
 * Authoritative DNS. {@link io.headgate.dns.server.DnsServer} is it on real sockets; all it knows of answers is {@link
 * io.headgate.dns.DnsResponder}: a query's octets in, a response's octets out, with no socket, thread, clock or random
 * source; times and random bits are arguments.
 *
 * <h2>What it promises</h2>
 *
 * <ul>
 *   <li><b>Answers are right.</b> Aliases within a zone, DNAME (RFC 6672), wildcards (RFC 4592), empty
 *       non-terminals, delegations with all their glue (RFC 9471), DS records from the parent zone, denials with the
 *       SOA record (RFC 2308). What is not ours is refused; nothing is looked up elsewhere.
 *   <li><b>Answers suit who asks.</b> A {@link io.headgate.dns.steering.SteeredHost}'s addresses depend on the client's
 *       network, if its resolver tells it (RFC 7871, with the widest scope that is true), and on which sites are up.
 *   <li><b>Nothing allocated.</b> Records are rendered when a zone is compiled or a site changes its state; an answer
 *       is looked up, copied, and gets its pointers. Responses are minimal: no addresses beside MX and SRV records, one
 *       set of records for ANY (RFC 8482).
 *   <li><b>Bounded.</b> A query's cost is linear in its octets; names, aliases, options and sizes have limits. {@link
 *       io.headgate.dns.ResponseRateLimit} and cookies (RFC 7873, 9018) keep forged addresses from being flooded.
 *   <li><b>Valid once made.</b> Records, zones and hosts say what is wrong with them, and where, when they are
 *       constructed.
 * </ul>
 *
 * <p>Not served: zone transfers, dynamic updates, DNSSEC (a query that asks for it gets the plain answer).
 *
 * <h2>What the caller of a server does, in this order</h2>
 *
 * <ol>
 *   <li>On a control thread makes a {@link io.headgate.dns.zone.Zone} for each apex, of records ({@link
 *       io.headgate.dns.wire.RecordData#parse} reads their text) or a {@link io.headgate.dns.zone.ZoneFile}, and hosts;
 *       a {@link io.headgate.dns.zone.ZoneSet} of the zones, and a {@link io.headgate.dns.DnsSnapshot} of both the set
 *       and the states of the sites.
 *   <li>Makes a {@link io.headgate.dns.server.DnsServerSettings} of the snapshot, addresses and limits, {@link
 *       io.headgate.dns.server.DnsServer#prepare prepares} it, does what else may fail, and commits the change. Again
 *       whenever something of it changes.
 *   <li>When a site goes up or down, {@link io.headgate.dns.server.DnsServer#publish publishes} the states: no zone is
 *       compiled again. Hysteresis comes before that. Clients follow within the host's time to live.
 * </ol>
 *
 * <h2>What the caller of a responder does, in this order</h2>
 *
 * <ol>
 *   <li>Makes one {@link io.headgate.dns.DnsResponder} for each thread that receives. Each has a rate limit of its own,
 *       so divides the rate by their number.
 *   <li>For each batch of datagrams reads the newest snapshot once, calls {@link io.headgate.dns.DnsResponder#begin},
 *       and for each datagram {@link io.headgate.dns.DnsResponder#respondUdp}; sends what is not empty from the address
 *       the query was sent to; counts {@link io.headgate.dns.DnsResponder#outcome()}.
 *   <li>Over TCP (RFC 7766) reads and writes two octets of length before each message, calls {@link
 *       io.headgate.dns.DnsResponder#respondTcp}, and closes connections that are idle, too many, or sent what is not
 *       answered.
 * </ol>
 *
 * <h2>Maps of sites</h2>
 *
 * {@link io.headgate.dns.steering.SteeringPolicy.Nearest} answers by a {@link io.headgate.dns.steering.SiteMap}. {@link
 * io.headgate.dns.map.MapSolver} makes the next one of a {@link io.headgate.dns.map.MapProblem}: where clients are,
 * what they ask for and what sites can bear. {@link io.headgate.dns.map.RoundTripCollector} collects that on a node,
 * {@link io.headgate.dns.map.FleetRoundTrips} puts the reports of all nodes together.
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>A truncated answer is empty.</b> A resolver that sees TC asks again over TCP; half an answer would only feed
 *       caches with what is not whole.
 *   <li><b>A server binds single addresses, never a wildcard.</b> A response has to leave from the address that was
 *       asked, and Netty neither says which one that was nor lets a datagram name its source.
 *   <li><b>TCP has one event loop, of NIO.</b> Limits on connections are exact where one loop counts them, and a flood
 *       of connections keeps no datagram waiting. Netty's epoll cuts off what a client that has ended its side has not
 *       got yet.
 *   <li><b>A change compiles its whole zone again</b>: some seconds for a million names. The array of a zone would have
 *       to be split if such zones changed often.
 *   <li><b>A serial number is computed from the records</b>, unless a zone file has one. Nodes with the same records
 *       show the same number without agreeing on it. It does not rise, which only secondaries would need.
 * </ul>
 *
 * <h2>Example</h2>
 *
 * {@snippet :
 * DnsName apex = DnsName.parse("example.com");
 * var records = List.of(
 *         new ResourceRecord(apex, 3600, RecordData.parse(DnsRecordType.SOA, "ns1.example.com. admin.example.com. 1
 *         7200 900 1209600 300")), new ResourceRecord(apex, 3600, RecordData.parse(DnsRecordType.NS,
 *         "ns1.example.com.")), new ResourceRecord(DnsName.parse("ns1.example.com"), 3600,
 *         RecordData.parse(DnsRecordType.A, "192.0.2.53")));
 * var shop = new SteeredHost(
 *         DnsName.parse("shop.example.com"),
 *         20,
 *         new SteeringPolicy.Failover(List.of("east", "west")),
 *         AllSitesDownPolicy.USE_ALL,
 *         Map.of("east", List.of(IpAddress.parse("192.0.2.1")), "west", List.of(IpAddress.parse("198.51.100.1"))));
 * var snapshot = DnsSnapshot.of(ZoneSet.of(List.of(Zone.of(apex, records, List.of(shop)))), SiteStates.ALL_UP);
 *
 * responder.begin(snapshot, System.nanoTime(), System.currentTimeMillis() / 1000);
 * client.setV4(address);
 * int length = responder.respondUdp(bytes, 0, received, client, random.nextLong(), response, 0);
 * if (length > 0) {
 *     send(response, length);
 * }
 * }
 */
@NullMarked
package io.headgate.dns;

import org.jspecify.annotations.NullMarked;
