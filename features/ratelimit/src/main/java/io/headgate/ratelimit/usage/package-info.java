/**
 * The usage counts of quotas, shared through the store or kept in a directory. docs/reference/quotas.md describes the
 * behaviour.
 *
 * <p>The counts of one quota in one period are a replicated state machine. Its log, the {@code UsageLog}, consists of
 * batches of counts and of resets. Each process applies the log to a {@code UsageLedger}, in which its event loops also
 * count. {@code UsageSync} exchanges the two, on the thread of {@code UsageSyncLoop}.
 *
 * <h2>Design notes</h2>
 *
 * <p><b>A log, not a store key for each counter.</b> etcd allows 128 writes in a transaction, and every store keeps
 * each version of a key until it is compacted. A batch is one value with about 17 bytes for each key that was used, so
 * the write volume follows the traffic. A checkpoint replaces the log when the log has grown as large as the
 * checkpoint, which at most doubles that volume.
 *
 * <p><b>Exactly once.</b> An entry is appended only at the position after the last one that its writer has applied. A
 * writer that does not learn the outcome offers the same batch for the same position until that position is filled,
 * and then sees whose entry it is. A delayed commit cannot land anywhere else. The counts of a process that crashes
 * before they are appended are lost, never repeated.
 *
 * <p><b>Resets.</b> For the same reason a writer has seen every reset that precedes its batch, and has dropped its
 * earlier counts of that key.
 *
 * <h2>Many writers</h2>
 *
 * <p>The head takes one write at a time, about 50 per second. So when {@code AggregationPolicy} sees 16 writers, each
 * adds its batches to the {@code UsageInbox} instead, where writes do not conflict. One of them, the {@code
 * UsageAggregator}, appends their sum. Both ways can be used at once, and a sum is readable as a batch, so releases
 * without an inbox share the log.
 *
 * <p><b>Into the inbox once.</b> A batch is written together with its writer's <i>receipt</i>, a sequence number, by
 * compare-and-set on that receipt. The receipt outlives the batch, so a repeated or delayed write has no effect.
 *
 * <p><b>Out of it once.</b> etcd cannot delete hundreds of batches in the transaction that appends their sum. That
 * transaction lists them in the <i>manifest</i>, and they are deleted before the next sum. A batch records how far its
 * writer had read the log, so the aggregator can apply later resets to it.
 *
 * <p><b>No lease.</b> The writer of the last sum is the aggregator, and any process claims the role when sums stop. The
 * head fences every sum, so the timeout can be much shorter than a lease of the store.
 *
 * <p><b>Slow rounds.</b> A round exchanges all ledgers concurrently, so it takes as long as the slowest of them. The
 * timeout grows with a process's own rounds, so a slow store is not mistaken for a failed aggregator.
 *
 * <p><b>No acknowledgements.</b> A list of writers in the head or in a sum would make every node's reads grow with the
 * fleet. Without it, a {@code UsageCounter} keeps a lower bound of the usage, which is exact once its batches are
 * merged.
 *
 * <h2>Layout</h2>
 *
 * <pre>
 * secret                                the key of the hash that turns a customer's key into a UsageKey
 * head/PERIOD                           a UsageHead
 * data/PERIOD/entry/POSITION            a UsageEntry
 * data/PERIOD/checkpoint/POSITION/FROM  a part of a UsageCheckpoint
 * data/PERIOD/inbox/POSITION/WRITER/N   an InboxBatch
 * data/PERIOD/receipt/WRITER            the last N of that writer
 * data/PERIOD/manifest                  the batches of the last sum
 * </pre>
 *
 * PERIOD is {@code SERIES/START/END}, in seconds since 1970. All values but the secret begin with the version of
 * their format. In the store the names have the prefix {@code /headgate/usage/}.
 */
@NullMarked
package io.headgate.ratelimit.usage;

import org.jspecify.annotations.NullMarked;
