/**
 * A member of a store's cluster: {@code state/consensus}, {@code state/log} and {@code state/store}, joined and run
 * over real sockets and files, or over simulated ones.
 *
 * <p>{@link io.headgate.replica.RunningMember} is a member in a process. It gives the {@code Replica}, which does the
 * work, an event loop, a folder and connections to the other members. The simulator gives the same {@code Replica} a
 * simulated machine.
 *
 * <h2>The caller's duties, in order</h2>
 *
 * <ol>
 *   <li>Start a member on an event loop of its own. Its peers, its log and the first of its clients share that loop: a
 *       put passes no other thread but the one that waits for the disk.
 *   <li>End the process when the {@link io.headgate.replica.RunningMember.FatalHandler} is called. After a failed sync
 *       nobody knows what the disk holds.
 *   <li>Read from {@link io.headgate.replica.RunningMember#keyspace} at or above the index that
 *       {@link io.headgate.replica.RunningMember#readIndex} gives, if the answer has to be the newest.
 *   <li>When {@link io.headgate.replica.RunningMember#leaving} ends, send clients to another member.
 * </ol>
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>Batches form by themselves.</b> The busier the loop, the longer its turn, and the more commands one entry
 *       holds. A second thread that applies entries would cost two wake-ups per batch. It would pay if applying filled
 *       the loop.
 *   <li><b>Batches have names, and their maker sends them again.</b> The usual table of client sessions in the
 *       replicated state needs sessions that expire. Here the member in front of a client is the session: origin,
 *       incarnation and sequence. The table has one row per member, and a client notices a change of leaders only if it
 *       takes longer than the client's patience.
 *   <li><b>A change of members carries the new member's addresses.</b> One entry does both: a leader that ends between
 *       two entries would leave a member that nobody can reach.
 *   <li><b>A new voter begins as a learner</b>, and votes once it has the log. Counted from the moment it is added, as
 *       etcd does it, a member that never starts can cost the quorum.
 *   <li><b>A removed member is told.</b> Ids rise and never come back. Whoever hears from an id that was a member tells
 *       it so over that member's own connection, and the member ends.
 *   <li><b>A disk has a number</b>, drawn when the disk is empty and told to all. A member that comes back with another
 *       number has lost what it promised, and nobody listens to it.
 *   <li><b>Messages take a detour by a third member</b> where the link between two is cut ({@code PeerRoutes}). A
 *       leader that a majority hears leads on, and a member that cannot hear it could neither follow nor be elected.
 *   <li><b>A member without room refuses writes itself</b>, and tells the others that its disk is full. The leader
 *       might propose a forwarded write at any later time, so that a refusal by the leader would not be definite.
 *   <li><b>A keep-alive is answered after a quorum has confirmed the leader.</b> A leader that was deposed without
 *       knowing it would promise leases that the next one ends earlier. The question shares the round that reads wait
 *       for.
 * </ul>
 */
@NullMarked
package io.headgate.replica;

import org.jspecify.annotations.NullMarked;
