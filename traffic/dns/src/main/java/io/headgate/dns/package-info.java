/**
 * Authoritative DNS. {@code DnsResponder} takes the octets of a query and writes those of the response, from a
 * {@code DnsSnapshot}. It has no socket, thread, clock or random source: times and random bits are arguments. This
 * holds for every subpackage except {@code dns.server}.
 *
 * <ul>
 *   <li>{@code dns.wire}: names, records and queries, in wire format and as text.
 *   <li>{@code dns.steering}: answers that depend on the client's network and on which sites are up (GeoDNS, failover).
 *   <li>{@code dns.zone}: compiled zones and zone files.
 *   <li>{@code dns.map}: computes GeoDNS maps from measured latency and site capacity.
 *   <li>{@code dns.dnssec}: keys, signatures, and the tables and cache that hold them.
 *   <li>{@code dns.rollover}: the state machine that introduces, replaces and withdraws a zone's keys.
 *   <li>{@code dns.migration}: imports a zone from another server, and compares the answers of both.
 *   <li>{@code dns.transfer}: outgoing zone transfers, their serials, NOTIFY and TSIG.
 *   <li>{@code dns.server}: UDP and TCP sockets and their event loops.
 * </ul>
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li><b>Standard answers.</b> CNAMEs within a zone, DNAME (RFC 6672), wildcards (RFC 4592), empty non-terminals,
 *       delegations with all their glue (RFC 9471), DS records from the parent zone, and negative answers with the SOA
 *       record (RFC 2308). A query for any other zone gets REFUSED; there is no recursion.
 *   <li><b>Answers suit the client.</b> The addresses of a {@code SteeredHost} depend on which sites are up, and on the
 *       client's network if its resolver sends it (EDNS Client Subnet, RFC 7871, answered with the widest correct
 *       scope).
 *   <li><b>No allocation.</b> Records are rendered when a zone is compiled or a site changes state. Answering looks a
 *       template up, copies it and sets its compression pointers. Responses are minimal: no additional addresses for MX
 *       and SRV records, and one record set for ANY (RFC 8482).
 *   <li><b>Bounded cost.</b> The cost of a query is linear in its length; names, CNAME chains, options and sizes have
 *       limits. {@code ResponseRateLimit} and cookies (RFC 7873, RFC 9018) protect forged source addresses from floods.
 *   <li><b>Valid after construction.</b> The constructors of records, zones and hosts report what is wrong and where.
 * </ul>
 *
 * <p>Not supported: dynamic updates.
 *
 * <h2>Using a responder</h2>
 *
 * <ol>
 *   <li>Create one {@code DnsResponder} for each receiving thread. Each has its own rate limiter, so divide the rate by
 *       the number of threads.
 *   <li>For each batch of datagrams, read the latest snapshot once and call {@code begin}. For each datagram, call
 *       {@code respondUdp}, send a non-empty response from the address to which the query was sent, and count
 *       {@code outcome()}.
 *   <li>If {@code pending()} is not null after a response, that response lacks DNSSEC signatures. Send the result of
 *       its {@code complete} instead, and call that on another thread.
 *   <li>Over TCP (RFC 7766), read and write the two-octet length before each message and call {@code respondTcp}. Close
 *       connections that are idle, exceed a limit, or sent a message that gets no response.
 * </ol>
 *
 * {@snippet :
 * DnsName apex = DnsName.parse("example.com");
 * String soa = "ns1.example.com. admin.example.com. 1 7200 900 1209600 300";
 * var records = List.of(
 *         new ResourceRecord(apex, 3600, RecordData.parse(DnsRecordType.SOA, soa)),
 *         new ResourceRecord(apex, 3600, RecordData.parse(DnsRecordType.NS, "ns1.example.com.")),
 *         new ResourceRecord(DnsName.parse("ns1.example.com"), 3600, RecordData.parse(DnsRecordType.A, "192.0.2.53")));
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
 *
 * <h2>Design notes</h2>
 *
 * <p><b>A truncated response has no records.</b> A resolver that sees the TC bit retries over TCP; a partial answer
 * would only put incomplete record sets into caches.
 */
@NullMarked
package io.headgate.dns;

import org.jspecify.annotations.NullMarked;
