/**
 * The DNS server on UDP and TCP sockets. This is the only DNS package that uses sockets, threads, Netty or logging. All
 * answers come from {@code DnsResponder}.
 *
 * <h2>Using a server</h2>
 *
 * <ol>
 *   <li>On a control thread, build a {@code Zone} for each apex, from records ({@code RecordData.parse} reads their
 *       text) or a {@code ZoneFile}, and from hosts. Combine the zones into a {@code ZoneSet}, and that and the site
 *       states into a {@code DnsSnapshot}.
 *   <li>Build {@code DnsServerSettings} from the snapshot, addresses and limits. Call {@code DnsServer.prepare}, do
 *       whatever else may fail, and commit the change. Repeat this for every change of the settings.
 *   <li>When a site goes up or down, apply hysteresis and pass the new states to {@code DnsServer.publish}. No zone is
 *       recompiled. Clients follow within the host's TTL.
 * </ol>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>The server binds specific addresses, never a wildcard.</b> A response must leave from the address that was
 *       queried, and Netty neither reports that address nor lets a datagram set its source.
 *   <li><b>TCP has one event loop, on NIO.</b> Connection limits are exact when one loop counts them, and a connection
 *       flood delays no datagram. Netty's epoll transport drops unsent data when a client half-closes its connection.
 * </ul>
 */
@NullMarked
package io.headgate.dns.server;

import org.jspecify.annotations.NullMarked;
