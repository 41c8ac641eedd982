/**
 * A storage engine: ordered maps of bytes, stored as copy-on-write B+ trees in one file of checksummed pages. It has no
 * log of its own. Its user replays a log from the last commit, whose position it keeps in the commit's metadata.
 *
 * <h2>Use</h2>
 *
 * <ol>
 *   <li>Create or open a {@code PageFile}, which provides the first {@code PageSnapshot}.
 *   <li>Change a snapshot with a {@code PageEditor}. The result is a new snapshot, whose changes are in a write buffer
 *       in memory. Dropping an editor undoes its changes.
 *   <li>When the buffer is full, call {@code PageSnapshot.merge} on a thread that may block, and keep editing
 *       meanwhile. Then {@code rebase} the newest snapshot onto the result, which removes the merged changes from its
 *       buffer.
 *   <li>Make a merged snapshot durable with {@code PageFile.commit}.
 *   <li>Close every snapshot. Its pages are reused only after that.
 * </ol>
 *
 * <p>A read that must not block uses {@code PageAccess.CACHED}. It throws {@code PageMiss} instead of reading the disk,
 * and the caller repeats it on another thread.
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li><b>Atomic commits.</b> After a crash or power failure the file opens at the last reported commit, or at the one
 *       that was in progress.
 *   <li><b>Integrity.</b> A node's checksum is stored in its parent, so bit rot and lost or misdirected writes all
 *       cause a {@code DamagedPageException}. Damaged data is never returned.
 *   <li><b>Bounded memory.</b> The cache and the write buffer have limits. Beyond them, each generation in use takes
 *       one bit per page.
 *   <li><b>Bounded space.</b> An open snapshot retains only its own pages. Merges move nodes from the end of the file
 *       into free pages, so the file shrinks while it is in use.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Our own engine.</b> RocksDB and LMDB bring their own files, threads and clocks, so the simulator could not
 *       cut their power. LMDB also has no page checksums.
 *   <li><b>Changes are buffered, and pages are immutable.</b> A cache of dirty pages would need latches, pins and
 *       eviction by writing. Here readers take no lock, a write never waits for the disk, and a merge rewrites each
 *       affected node once.
 *   <li><b>A node may span several pages.</b> Its first page is followed by overflow pages, which need not be adjacent.
 *       That one mechanism holds large values and large keys, and keeps pages full when entries are a few KiB long.
 *   <li><b>Branches summarize their children</b> by the number of counted entries and the highest stamp. Counting a
 *       range, and finding what changed in it, therefore do not read all of it.
 *   <li><b>The cache is on the heap.</b> The garbage collector keeps an evicted node alive for its readers, which
 *       off-heap frames would need pin counts for.
 * </ul>
 *
 * <h2>File format</h2>
 *
 * <p>Pages have 4,096 bytes. Fixed-size numbers are big-endian, and checksums are CRC32C. Pages 0 and 1 each hold a
 * copy of the {@code RootBlock}, which leads to the {@code CommitManifest}: the trees' roots, the bitmap of used pages
 * and the user's metadata. {@code PageNode}, {@code ChildPointer} and {@code PageExtent} describe the rest.
 */
@NullMarked
package io.headgate.pages;

import org.jspecify.annotations.NullMarked;
