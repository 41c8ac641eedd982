/**
 * Keeps the scaled pools of a replaced process working until it has drained.
 *
 * <p>Only the newest process of a node scales. A replaced one still has clients, whose requests may wait for a cold
 * start, so the two exchange files in a {@code HandoverDirectory}:
 *
 * <ul>
 *   <li>The {@code SuccessorLink} of the old process writes a {@code DrainReport}: its load, the endpoints that it
 *       uses, and its scaling commands. The newest process counts that load as its own, stops none of those endpoints,
 *       and repeats none of those commands.
 *   <li>The {@code PredecessorLinks} of the newest process write a {@code PoolOffer}: the endpoints that it serves. The
 *       old process serves the same ones, whichever actuator has created them.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <p>Each side writes its own file before it reads the other's. The old process uses an endpoint only if it is still
 * offered after the report lists it; the newest stops one only if it is not reported after the offer has lost it. So at
 * least one side notices a conflict, and no acknowledgements are needed.
 *
 * <p>Files, unlike a connection, pass to a third process if the node is handed over again. The store is no alternative:
 * a standalone node has none, and a node has only one load record. Both sides may be of different releases, so add
 * fields to the records, but do not rename or remove any.
 */
@NullMarked
package io.headgate.autoscale.handover;

import org.jspecify.annotations.NullMarked;
