/**
 * DNSSEC key management: first signing, rollovers, moving a signed zone in, and unsigning (RFC 6781, 7344, 7583, 8078
 * and 8901). Sans-I/O: times, observations and new keys are arguments.
 *
 * <p>A zone's {@code KeyRing} is its public {@code KeyState} and its private keys. {@code KeyRollover.step} advances
 * it, {@code KeyRequests} applies an operator's commands, and {@code DelegationCheck} collects what the parent and the
 * name servers serve. {@code KeyPhase} describes the procedures.
 *
 * <h2>Duties of every node</h2>
 *
 * <ol>
 *   <li>Serve {@code KeyRing.zoneKeys()} of the ring with the highest {@code revision} that the node has seen, whether
 *       or not the configuration enables signing. Never go back to a lower revision, and never delete the ring of an
 *       unsigned zone: it keeps an old copy from bringing keys back.
 *   <li>Keep a local copy, and serve from it without the store. If a zone is or may be signed and the node has no
 *       readable ring, serve {@code ZoneKeys.unavailable}.
 *   <li>Report a {@code NodeKeyReport} once the ring is both served and durable in the local copy.
 * </ol>
 *
 * <h2>Duties of the leader, for each zone</h2>
 *
 * <ol>
 *   <li>Read the ring. If there certainly is none and signing is enabled, store {@code KeyRollover.start}.
 *   <li>Collect the nodes' reports, and run {@code DelegationCheck} with the configured settings, or else with those in
 *       the state. Read the clocks after that.
 *   <li>Call {@code KeyRollover.step}. If the result has {@code changed}, store the state and the sealed {@code
 *       KeyRing.secret()} as one entry, on condition that the entry is still the one that was read. Nothing may be
 *       served or shown from a ring that is not stored.
 *   <li>Show the status, and repeat after {@code nextCheck}, or sooner if the ring, the configuration or a report
 *       changes.
 * </ol>
 *
 * <p>Any process may apply a request with the same conditional write.
 */
@NullMarked
package io.headgate.dns.rollover;

import org.jspecify.annotations.NullMarked;
