/**
 * The disk tier of the response cache: one file per entry, written behind the memory tier and read back into it whole.
 * {@link io.headgate.cache.disk.DiskTier} is the entry point. docs/reference/cache-disk.md describes the files.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>One thread changes the directory.</b> Callers only add to a {@code WriteQueue}, which holds the latest
 *       change of each key and URL, and hides the files that those changes will delete. So changes take effect at
 *       once and cannot overtake each other. Without {@code fsync}, a write costs a copy into the page cache.
 *   <li><b>A file's name has the hashes of its key and its URL.</b> The index is therefore rebuilt without opening a
 *       file, and can find all variants of a URL. Until a subdirectory is indexed, a load lists it.
 *   <li><b>The metadata follows the body.</b> A 304 then overwrites only the end of the file. A reader that meets a
 *       half-written end sees a wrong checksum, which is a miss.
 *   <li><b>One process owns the directory, by a lock.</b> A process that cannot complete a removal itself, or whose
 *       successor may have read the entry already, leaves a {@code RemovalNotice}.
 *   <li><b>There is no stored index.</b> It would have to agree with the files after every crash, and would only
 *       shorten a scan that delays nothing.
 * </ul>
 */
@NullMarked
package io.headgate.cache.disk;

import org.jspecify.annotations.NullMarked;
