/**
 * A member of the replicated store. It combines {@code state/consensus}, {@code state/log} and {@code state/store}, and
 * runs on real or simulated sockets and files.
 *
 * <p>{@code Replica} contains the logic. {@code RunningMember} runs it in a process, with an event loop, a data
 * directory and connections to the other members. The simulator runs the same {@code Replica} on a simulated machine.
 *
 * <h2>The caller's duties, in order</h2>
 *
 * <ol>
 *   <li>Start each member on its own event loop. Its peer connections, its log and its first clients share that loop,
 *       so a put passes through no other thread except the one that syncs the disk.
 *   <li>Exit the process when the {@code RunningMember.FatalHandler} is called. After a failed sync the contents of the
 *       disk are unknown.
 *   <li>For a linearizable read, read from {@code RunningMember.keyspace} at or above the index that
 *       {@code RunningMember.readIndex} returns.
 *   <li>When {@code RunningMember.leaving} completes, direct clients to another member.
 * </ol>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Batching adapts to the load.</b> The busier the event loop, the longer each iteration and the more commands
 *       one entry holds. Applying every entry on a second thread would cost two wake-ups per batch.
 *   <li><b>Consensus never waits for the page file.</b> An entry is applied on the event loop while its pages are
 *       cached, and otherwise on a worker ({@code EntryApplier}). Checkpoints and state transfers use workers too.
 *   <li><b>The log is the only log.</b> A commit of the page file records the applied slot, and the log is dropped only
 *       behind a durable commit ({@code LogRetention}).
 *   <li><b>The event store shares the log and the page file</b> ({@code io.headgate.events.member}). {@code
 *       EventTraffic} bounds its commands in flight, because all others wait behind them.
 *   <li><b>A damaged page costs a state transfer</b> ({@code DamageRepair}). Fetching one page would need identical
 *       files on all members, and so would tie merges, which depend on each member's cache and disk, to the log.
 *   <li><b>Batches have ids, and their origin resends them.</b> The usual table of client sessions in the replicated
 *       state needs session expiry. Here the member that a client talks to is the session: a {@code BatchId} is origin,
 *       incarnation and sequence. The table has one row per member, and a client notices a leader change only if it
 *       outlasts the client's timeout.
 *   <li><b>A membership change carries the new member's addresses.</b> With two entries, a leader that failed between
 *       them would leave an unreachable member.
 *   <li><b>A new voter starts as a learner</b>, and votes once it has caught up. If it counted from the moment it was
 *       added, as in etcd, a member that never starts could cost the quorum.
 *   <li><b>A removed member is notified.</b> Ids ascend and are never reused. A member that receives a message from a
 *       removed id replies on the sender's own connection, and the sender stops.
 *   <li><b>Every disk has an id</b>, generated when the disk is empty and announced to all members. A member that
 *       returns with another disk id has lost its promises, and the others ignore it.
 *   <li><b>Every disk has a generation</b>, which the other members remember ({@code DiskGenerations}). A member that
 *       returns with an earlier one was restored from a snapshot, and stops voting.
 *   <li><b>Messages are relayed through a third member</b> when the link between two is down ({@code PeerRoutes}). A
 *       leader that reaches a majority stays leader, so a member cut off from it could otherwise neither follow nor be
 *       elected.
 *   <li><b>A member with a full disk rejects writes itself</b>, and tells the others that its disk is full. A rejection
 *       by the leader would not be definite, because it might propose a forwarded write at any later time.
 *   <li><b>A keep-alive succeeds only after a quorum has confirmed the leader.</b> Otherwise a deposed leader could
 *       renew leases that its successor expires earlier. The confirmation shares the round that reads wait for.
 * </ul>
 */
@NullMarked
package io.headgate.replica;

import org.jspecify.annotations.NullMarked;
