/**
 * The multi-version key-value store that a cluster replicates, with transactions, leases and watches. It keeps its data
 * in the trees of a page file ({@code StoreTrees}), and opens no files or sockets itself.
 *
 * <h2>For applications</h2>
 *
 * <p>Use the blocking {@code Store} and its {@code Transaction}s.
 *
 * <pre>{@code
 * try (var member = new EphemeralMember(); var store = new MemberStore(member, Duration.ofSeconds(5))) {
 *     store.put(Bytes.of("stock"), Bytes.of("3"));
 *     boolean sold = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
 *         int stock = number(transaction.get(Bytes.of("stock")));
 *         if (stock > 0) {
 *             transaction.add(Bytes.of("stock"), -1);
 *         }
 *         return stock > 0;
 *     });
 * }
 * }</pre>
 *
 * <h2>For implementations of a member</h2>
 *
 * <ol>
 *   <li>Validate a command with {@code CommandCodec.check} and encode it with {@code CommandCodec.encode}. One
 *       submission must become at most one log entry, because only commits are deduplicated.
 *   <li>Apply chosen entries with {@code Keyspace.apply} or {@code applyCached}, on one thread at a time, in log order
 *       and with each entry's own time. Call {@code Keyspace.tidy} between entries after a compaction.
 *   <li>Merge the pages of a {@code Keyspace.view} before the write buffer is full, pass the result to {@code
 *       Keyspace.rebase}, and commit it with the view's summary as a checkpoint. Start from one with {@code
 *       Keyspace.open}. {@code StateWriter} and {@code StateReader} convert a state to and from a portable stream.
 *   <li>On becoming leader, create a {@code LeaseClock} for the store. Report grants and revocations to it as they are
 *       applied, and submit a revocation for each expired lease.
 *   <li>Raise {@code Alarm.Kind.NO_SPACE} when {@code Keyspace.storeBytes} exceeds the quota.
 * </ol>
 *
 * <h2>For API servers in front of a member</h2>
 *
 * <p>Use {@code Member}, {@code Keyspace.query} and {@code Watch.pollCached}, which never block.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Every commit takes a revision</b>, even if it changes nothing. Commit outcomes expire by revision, so
 *       otherwise an expiry could make every later commit too old forever.
 *   <li><b>A command that misses the cache is started again</b> on a thread that may block. Its edit is private, so
 *       abandoning it costs nothing. Prefetching its pages instead would need a second interpreter for every command.
 *   <li><b>A keyspace is updated in place</b> when its member installs another member's checkpoint. Readers, watches
 *       and backups hold a reference to the keyspace, and must not be left with the old state.
 * </ul>
 */
@NullMarked
package io.headgate.store;

import org.jspecify.annotations.NullMarked;
