/**
 * Consistency checkers for recorded histories: they decide whether a store with a given guarantee could have produced
 * what its clients observed. The package depends on no store or simulator, so a history may come from a simulated run
 * or from a real etcd or PostgreSQL. It uses no I/O, thread or clock, and the same history always gets the same
 * verdict.
 *
 * <ul>
 *   <li>{@code Linearizability} checks single calls to one object, or to one of many keys, against a
 *       {@code SequentialSpecification}: {@code Register}, or your own.
 *   <li>{@code TransactionHistory} checks multi-key transactions against an isolation {@code Level}, from
 *       READ_COMMITTED to STRICT_SERIALIZABLE.
 * </ul>
 *
 * <h2>Example: transactions</h2>
 *
 * <p>Two doctors are on call. Each reads that the other is on call, and signs off.
 *
 * <pre>{@code
 * var history = TransactionHistory.of(List.of(
 *         Transaction.committed(1, 1, 10, 40, Access.readAbsent("y"), Access.write("x", 1)),
 *         Transaction.committed(2, 2, 12, 38, Access.readAbsent("x"), Access.write("y", 2))));
 * history.check(Level.SNAPSHOT).holds();           // true
 * System.out.println(history.check(Level.SERIALIZABLE));
 * }</pre>
 *
 * <pre>
 * The history is not SERIALIZABLE.
 *
 * 1. write skew (G2-item)
 *
 *    T1  process 1  10..40  committed: read y as absent, write x = 1
 *    T2  process 2  12..38  committed: read x as absent, write y = 2
 *
 *    T1 before T2: T1 read nothing of key y, which T2 overwrote with 2 (rw).
 *    T2 before T1: T2 read nothing of key x, which T1 overwrote with 1 (rw).
 *
 *    No order of whole transactions, one after another, has T1 before T2 before T1.
 *    Allowed by: READ_COMMITTED, SNAPSHOT, SESSION_SNAPSHOT, STRONG_SNAPSHOT.
 * </pre>
 *
 * <h2>Example: single calls</h2>
 *
 * <pre>{@code
 * var checker = Linearizability.of(Register.holding(0));
 * System.out.println(checker.check(List.of(
 *         Operation.returned(1, new Register.Write<>(1), 0, new Register.Done<>(), 9),
 *         Operation.returned(2, new Register.Read<>(), 1, new Register.Value<>(1), 2),
 *         Operation.returned(3, new Register.Read<>(), 3, new Register.Value<>(0), 5))));
 * }</pre>
 *
 * <p>The verdict reports that the second read cannot follow the first, and draws the concurrent calls:
 *
 * <pre>
 * process 1  |-write 1 -&gt; ok---------------|
 * process 2    |-read -&gt; 1-|
 * process 3                  |-read -&gt; 0-|
 * </pre>
 *
 * <h2>The caller's duties</h2>
 *
 * <ol>
 *   <li>Take all times from one clock: nanoseconds, or a counter that increases with every event. Record the invocation
 *       before the request is sent and the completion after the response has arrived; only then is the real-time order
 *       of two calls valid.
 *   <li>Give each write or append to a key a unique value, so that a read identifies its writer. Lists reveal much more
 *       than registers, so prefer them if the store can append. If it reports versions, as etcd does, pass them.
 *   <li>Record outcomes accurately. A timeout is unknown, not aborted: a violation caused by a transaction wrongly
 *       recorded as aborted is meaningless. A process that gets no response continues under a new process number.
 *   <li>Read every key once at the end, in a transaction, so that every append is observed.
 *   <li>Do not treat {@code LinearizabilityVerdict.Undecided} as success. Shorten the history or use fewer processes:
 *       the cost depends on how many calls overlap.
 * </ol>
 *
 * <h2>Soundness and completeness</h2>
 *
 * <p>A reported violation is always real. Acceptance of a list history is exact for the serializable levels, and for
 * the snapshot levels if no key has two unread appends. Acceptance of a register history means only that no violation
 * was found, because the order of blind writes is unknown unless every version is reported. READ_COMMITTED checks only
 * what the dependencies rule out. {@code Linearizability} is exact in both directions, or undecided.
 *
 * <h2>Cost</h2>
 *
 * <p>Transactions are checked in time linear in what was read and written. 100,000 transactions of four accesses each,
 * ten at a time, which read ten million values in lists of up to a hundred, took 3 to 8 seconds on two shared cores;
 * with registers, 1 to 4 seconds. A linearizable history of 100,000 calls to one register, four at a time, took 1 to 2
 * seconds. Finding a violation explores everything before it, and took 2 seconds for 10,000 calls.
 */
@NullMarked
package io.headgate.history;

import org.jspecify.annotations.NullMarked;
