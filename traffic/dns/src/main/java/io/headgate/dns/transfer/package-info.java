/**
 * Outgoing zone transfers: AXFR (RFC 5936), IXFR by falling back to it (RFC 1995), NOTIFY (RFC 1996) and TSIG (RFC
 * 8945). Sans-I/O; {@code dns.server.ZoneTransfers} connects it to a server.
 *
 * <ol>
 *   <li>Derive a {@code ZoneContent} from each new snapshot, and publish its {@code ContentOffer} to the other nodes.
 *   <li>Let {@code SerialElection} decide whether to store a new {@code SerialAssignment}. Save the latest assignment
 *       that the node has seen.
 *   <li>Pass both to {@code HeldVersion}, serve its version through a {@code TransferResponder}, and only then show
 *       its serial in SOA answers.
 *   <li>Run a {@code SecondaryTracker} for each notified address.
 * </ol>
 *
 * <h2>Design notes</h2>
 *
 * <p><b>A serial names a digest, not a revision.</b> The content also depends on zone files, writers, challenges and
 * keys, and a restored store repeats revisions. The store holds only the digest, so a zone's size does not matter to
 * it. A node transfers a content only under a serial that was assigned to its digest.
 *
 * <p><b>Health is not transferred.</b> Each node has its own view of it, and it changes faster than providers transfer.
 *
 * <p><b>A secondary's serial never raises ours.</b> That would repair a loss of all state, but a secondary that signs
 * the zone itself is always ahead, and would make both rise without end.
 *
 * <p><b>Signatures are computed during the transfer.</b> Those of the server's answers expire too soon for a secondary,
 * and keeping a second set would cost several times the zone's memory. Large signed zones would justify that, and IXFR.
 */
@NullMarked
package io.headgate.dns.transfer;

import org.jspecify.annotations.NullMarked;
