/**
 * A reader and a writer for the files of bbolt, the embedded key-value store in which etcd keeps its data. They know
 * nothing of etcd, and exist because there is no maintained Java library for the format. The writer creates a file from
 * sorted entries; it cannot change an existing one.
 *
 * <pre>{@code
 * try (BoltFile file = BoltFile.open(path, Files.size(path), checkedBytes -> {})) {
 *     file.root().bucket(name).orElseThrow().forEach(entry -> take(entry.key(), entry.value()));
 * }
 *
 * var writer = new BoltWriter(channel);
 * writer.bucket(name).put(key, value);
 * writer.finish();
 * }</pre>
 *
 * <h2>Guarantees</h2>
 *
 * <p>Opening a file validates every page, element and key, so every later traversal terminates. bbolt has checksums
 * only for its two meta pages. Damage elsewhere is detected if it breaks the structure, but not inside a value.
 *
 * <p>The file is memory-mapped, so only the requested keys and values use heap. If the file is truncated or becomes
 * unreadable while it is open, the JVM throws an {@link java.lang.InternalError}.
 *
 * <h2>File format</h2>
 *
 * <p>Numbers are little-endian, as on all machines except IBM mainframes. A file is a sequence of pages, usually of 4
 * KiB; a page that needs more space overflows into the following ones. Each starts with these fields (sizes in bytes):
 * number 8 · kind 2 · elements 2 · overflow pages 4.
 *
 * <pre>
 * kind  1  branch    per child: position 4 · key size 4 · page 8; then the lowest key of each child
 *       2  leaf      per entry: kind 4 · position 4 · key size 4 · value size 4; then the keys and values
 *       4  meta      magic 4 · version 4 (value 2) · page size 4 · flags 4 · root 8 · sequence 8 · free list 8
 *                    · pages 8 · transaction 8 · checksum 8 (FNV-1a of all preceding fields)
 *      16  free list page numbers, 8 each; with 65,535 or more, the first is their count
 * </pre>
 *
 * <p>A position is relative to the start of its element. Pages 0 and 1 are meta pages, which are written alternately;
 * the one with the later transaction is current. The free list may be absent, marked by a page number with all bits
 * set. An entry of kind 1 is a bucket, whose value is root 8 · sequence 8. A small bucket has root 0, and its only
 * page, a leaf, follows inline in the value.
 */
@NullMarked
package io.headgate.bbolt;

import org.jspecify.annotations.NullMarked;
