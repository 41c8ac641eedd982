/**
 * Outgoing zone transfers on a node: the shell around {@code io.headgate.dns.transfer}, which explains the design.
 *
 * <p>{@code TransferComponent} starts a {@code TransferService} for the first zone with {@code transfers}. The service
 * follows the DNS server's snapshot, obtains a serial for each content, saves it in {@code SerialFile}, and only then
 * serves it. A standalone node assigns its own serials, without a {@code StandaloneControllerHost}, which would save
 * them too late. In a fleet {@code SerialController} does. Every node runs a {@code SecondaryNotifier} for each address
 * in {@code notify}, so that no election delays a NOTIFY when a node is lost.
 */
@NullMarked
package io.headgate.node.transfer;

import org.jspecify.annotations.NullMarked;
