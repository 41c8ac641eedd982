/**
 * Resolves the host names of endpoints, and selects among their addresses.
 *
 * <p>{@code HostNameResolver} keeps one {@code ResolvedHost} per name up to date, from /etc/hosts, then the name
 * servers of /etc/resolv.conf, then the JDK's resolver. Lookups block, so they never run on an event loop.
 * {@code ResolvedAddresses} decides how a result changes the addresses and when to refresh them. Each worker has an
 * {@code AddressSelector} per endpoint, which picks the address for a new connection.
 *
 * <p>A {@code ResolvedService} holds the targets of an SRV name, which the configuration turns into endpoints. Their
 * host names are then resolved like any others.
 */
@NullMarked
package io.headgate.proxy.resolve;

import org.jspecify.annotations.NullMarked;
