/**
 * The secrets from which a node derives its TLS session ticket keys: their rotation, and their exchange in a fleet.
 * {@code TicketKeyService} runs both, and passes the secrets to the proxy's {@code SessionTickets}.
 *
 * <p>Every node rotates its own {@code TicketKeySchedule}, and needs no store for that. In a fleet with sealing keys,
 * one node leads, and the others prefer its keys to their own. {@code TicketKeyExchange} uses these keys below
 * {@code /headgate/tickets/}, each under the lease of one process:
 *
 * <ul>
 *   <li>{@code leader}: the name of the leading node.
 *   <li>{@code request/ID}: a process's public key, and a digest of the keys that it last received. Sealed.
 *   <li>{@code grant/ID}: the leader's keys, encrypted to that public key. Sealed.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <p><b>The store never holds anything that decrypts a ticket later.</b> A value cannot be kept out of its history, its
 * log or its backups, least of all in etcd, and sealing keys are kept for years. So a grant is encrypted to a key pair
 * that exists only in the memory of one process, which discards it after one use. Sealing authenticates both messages:
 * access to the store alone can neither obtain keys nor plant any.
 *
 * <p><b>Each key is random.</b> Deriving it from the previous one would need no store, but one leak would then reveal
 * all later keys.
 *
 * <p><b>The leader is not a {@code SingletonController}.</b> Only nodes with TLS listeners and sealing keys may stand,
 * and nothing needs fencing: two leaders at once cost some clients a full handshake.
 */
@NullMarked
package io.headgate.fleet.tickets;

import org.jspecify.annotations.NullMarked;
