/**
 * Multi-Paxos as a sans-I/O state machine. The members of a cluster agree on a log of opaque commands as long as a
 * quorum is available, despite lost, duplicated and delayed messages, crashes and restarts, and data loss on one disk.
 * The package uses no file, socket, thread, clock or logger. {@code Paxos} is the entry point and describes the
 * protocol.
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li>A <i>slot</i> is a log index, a <i>ballot</i> corresponds to Raft's term, and a <i>vote</i> is an accepted
 *       proposal. <i>Chosen</i> means committed, and {@code chosenThrough} is the commit index.
 *   <li>A phase 1 quorum <i>elects</i>, and a phase 2 quorum <i>decides</i>.
 *   <li>The <i>opening entry</i> is the no-op that a new leader appends after the entries that it recovered in phase 1.
 *   <li>A <i>dead</i> vote can never be chosen ({@code HardState}); a <i>faulty</i> vote cannot be read from disk.
 *   <li>A member with <i>amnesia</i> has lost its durable state.
 *   <li>An <i>evicted</i> entry's payload is only on disk.
 *   <li>A <i>checkpoint</i> is a durable copy of the applied state, called a <i>snapshot</i> when it is transferred.
 *   <li>The <i>shell</i> is the caller, which performs all I/O.
 * </ul>
 *
 * <h2>The caller's duties</h2>
 *
 * <ol>
 *   <li>Create a {@code Paxos} from the {@code RecoveredState} on disk. Report an unreadable entry as a
 *       {@code FaultyVote}, not as absent. Omit only what was certainly never reported as persisted.
 *   <li>Collect events as {@code PaxosInput}s and pass them all to one call of {@code step}, no later than
 *       {@code nextTickNanos}.
 *   <li>Execute each {@code PaxosEffect} in order: persist state and report when it is durable, send messages, apply
 *       chosen entries. Never delay a message for the disk: those that depend on a write have already been held back.
 *   <li>Exit the process after a failed sync, because it is no longer known what is durable.
 *   <li>Periodically write a checkpoint of the applied state and report it with {@code PaxosInput.Compacted}. Retain
 *       some entries before it for lagging members.
 *   <li>To free the memory of entries before that checkpoint, report those that can be read from disk with
 *       {@code PaxosInput.Evicted}.
 *   <li>Never restart a member under the same id with less on its disk than it had. A member that has lost its disk
 *       joins under a new id ({@code Membership.nextId}). Until then, one that has lost its promises starts from
 *       {@code RecoveredState.withAmnesia}. Report a loss that is detected later with {@code PaxosInput.RolledBack}.
 * </ol>
 *
 * <pre>{@code
 * Paxos paxos = new Paxos(1, PaxosSettings.DEFAULT, recovered, random, System.nanoTime());
 * while (running) {
 *     List<PaxosInput> inputs = queue.drainUntil(paxos.nextTickNanos());
 *     paxos.step(inputs, System.nanoTime(), effect -> {
 *         switch (effect) {
 *             // once it is durable: new PaxosInput.Persisted(persist.sequence())
 *             case PaxosEffect.Persist persist -> log.append(persist);
 *             case PaxosEffect.Send(long to, PaxosMessage message) -> network.send(to, message);
 *             case PaxosEffect.Chosen(LogEntry entry) -> store.apply(entry.slot(), entry.payload());
 *             ...
 *         }
 *     });
 * }
 * }</pre>
 */
@NullMarked
package io.headgate.consensus;

import org.jspecify.annotations.NullMarked;
