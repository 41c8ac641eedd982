/**
 * The write-ahead log of a store member and its checkpoint, in one directory of a {@link io.headgate.disk.Disk}. The
 * main classes are {@code DurableLog} and {@code CheckpointStore}; {@code LogVerifier} checks a directory without
 * changing it.
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li><b>Durability.</b> Whatever {@code DurableLog.sync} has reported survives any crash or power failure. An
 *       unreported write is either complete or absent, and if it is absent, so is everything after it.
 *   <li><b>Integrity.</b> A read returns what was written. Corrupted data is reported as {@code SlotContent.Faulty},
 *       with its slot and ballot wherever a batch has suffered only one fault. It is never reported as absent, because
 *       a member must not deny a vote that it may have cast. {@code SegmentScan} explains how the two are
 *       distinguished.
 *   <li><b>A full disk is not a failure.</b> Entries are rejected before anything is written. Reads, hard state and
 *       truncation continue to work.
 *   <li><b>A failed sync is fatal.</b> It is then unknown what is durable. The process exits, and the next one rewrites
 *       whatever may exist only in the page cache.
 *   <li><b>Bounded resources.</b> Payloads, hard state, pending writes and the index memory per entry (24 bytes) are
 *       bounded. The number of segments depends on when the caller truncates.
 * </ul>
 *
 * <h2>The caller's duties, in order</h2>
 *
 * <ol>
 *   <li>Call {@code CheckpointStore.open} and {@code DurableLog.open}. If the newest checkpoint is corrupt, fetch one
 *       from another member: the log does not reach back to the previous one.
 *   <li>Inspect the {@code LogRecovery}, iterate over the slots with {@code DurableLog.nextSlot} and
 *       {@code DurableLog.read}, and repair faulty entries from other members before reporting that a slot never had an
 *       entry.
 *   <li>Register a callback with {@code DurableLog.whenDead}, and exit the process when it runs.
 *   <li>Append entries and store hard state, request a sync, and acknowledge nothing before the sync completes.
 *   <li>Call {@code DurableLog.maintain} when there is nothing to write. Until then, if the disk acknowledged a write
 *       of the last batch but misdirected it, a power failure makes that indistinguishable from a torn write.
 *   <li>Write a checkpoint periodically, and truncate the log only after it is durable.
 * </ol>
 *
 * <h2>File formats</h2>
 *
 * <p>Segments have a version. The caller raises it before it writes entries that older releases would not understand;
 * those releases then reject the directory and change nothing. Version 2 is otherwise identical to version 1.
 *
 * <p>Numbers are big-endian, offsets and lengths are in bytes, and checksums are CRC32C. A block is 512 bytes, and a
 * write never shares a block with data that is already durable. A <i>positional</i> checksum also covers a prefix of
 * cluster, member, segment number and offset in the segment, 8 bytes each.
 *
 * <table>
 *   <caption>Files</caption>
 *   <tr><th>name</th><th>holds</th></tr>
 *   <tr><td>{@code log-<10 digits>}</td><td>a segment: header, batches, zeros; numbered consecutively from 1</td></tr>
 *   <tr><td>{@code log-spare}</td><td>the next segment, preallocated with zeros</td></tr>
 *   <tr><td>{@code checkpoint}</td><td>the newest checkpoint</td></tr>
 *   <tr><td>{@code checkpoint-unfinished}</td><td>a checkpoint being written; deleted at start-up</td></tr>
 *   <tr><td>{@code <name>-renewed}</td>
 *       <td>temporary name of a segment or the checkpoint during start-up; read in its place</td></tr>
 * </table>
 *
 * <table>
 *   <caption>Segment header: one block, written twice</caption>
 *   <tr><th>offset</th><th>bytes</th><th>field</th></tr>
 *   <tr><td>0</td><td>8</td><td>{@code HGATELOG}</td></tr>
 *   <tr><td>8</td><td>4</td><td>format version, 1 to 3</td></tr>
 *   <tr><td>12</td><td>4</td><td>checksum of the rest of the block</td></tr>
 *   <tr><td>16</td><td>8</td><td>cluster</td></tr>
 *   <tr><td>24</td><td>8</td><td>member</td></tr>
 *   <tr><td>32</td><td>4</td><td>number of the segment</td></tr>
 *   <tr><td>36</td><td>4</td><td>size of the file</td></tr>
 *   <tr><td>40</td><td>8</td><td>sequence of the first batch</td></tr>
 *   <tr><td>48</td><td>32</td><td>summary of the previous segment</td></tr>
 *   <tr><td>80</td><td>32</td><td>summary of the last batch before this segment</td></tr>
 * </table>
 *
 * <table>
 *   <caption>Summary</caption>
 *   <tr><th>offset</th><th>bytes</th><th>field</th></tr>
 *   <tr><td>0</td><td>4</td><td>number of entries; 2<sup>31</sup>-1 if unknown</td></tr>
 *   <tr><td>4</td><td>4</td><td>hard state keys written: bit n for key n</td></tr>
 *   <tr><td>8</td><td>8</td><td>lowest slot of its entries</td></tr>
 *   <tr><td>16</td><td>8</td><td>highest slot of its entries</td></tr>
 *   <tr><td>24</td><td>8</td><td>highest ballot of its entries</td></tr>
 * </table>
 *
 * <table>
 *   <caption>Batch: the index in whole blocks, then the records in whole blocks</caption>
 *   <tr><th>offset</th><th>bytes</th><th>field</th></tr>
 *   <tr><td>0</td><td>4</td><td>{@code HGB1}</td></tr>
 *   <tr><td>4</td><td>4</td><td>positional checksum of bytes 8..71</td></tr>
 *   <tr><td>8</td><td>4</td><td>positional checksum, at the batch's offset, of the index from byte 72</td></tr>
 *   <tr><td>12</td><td>4</td><td>length of the index, these 72 bytes included</td></tr>
 *   <tr><td>16</td><td>4</td><td>length of all records</td></tr>
 *   <tr><td>20</td><td>4</td><td>number of records</td></tr>
 *   <tr><td>24</td><td>4</td><td>number of all-zero blocks among the records</td></tr>
 *   <tr><td>28</td><td>4</td><td>0</td></tr>
 *   <tr><td>32</td><td>8</td><td>sequence: 1, 2, 3, ... over the whole log</td></tr>
 *   <tr><td>40</td><td>32</td><td>summary of the previous batch</td></tr>
 *   <tr><td>72</td><td></td><td>each record's header; for hard state, the whole record</td></tr>
 * </table>
 *
 * <table>
 *   <caption>Record</caption>
 *   <tr><th>offset</th><th>bytes</th><th>field</th></tr>
 *   <tr><td>0</td><td>4</td><td>positional checksum of the rest</td></tr>
 *   <tr><td>4</td><td>4</td><td>length of the payload</td></tr>
 *   <tr><td>8</td><td>1</td><td>type: 1 entry, 2 discard, 3 hard state, 4 faulty hard state</td></tr>
 *   <tr><td>9</td><td>1</td><td>kind, for an entry</td></tr>
 *   <tr><td>10</td><td>2</td><td>number of records before it in the batch</td></tr>
 *   <tr><td>12</td><td>2</td><td>number of records after it</td></tr>
 *   <tr><td>14</td><td>2</td><td>0</td></tr>
 *   <tr><td>16</td><td>8</td>
 *       <td>slot; for a discard, the first slot; for hard state, its key (15 is the truncation point)</td></tr>
 *   <tr><td>24</td><td>8</td><td>ballot; for a discard, the last slot</td></tr>
 *   <tr><td>32</td><td></td>
 *       <td>payload; for hard state 15, the last truncated slot and the first segment needed, 8 bytes each</td></tr>
 * </table>
 *
 * <table>
 *   <caption>Checkpoint: header, chunks, trailer</caption>
 *   <tr><th>offset</th><th>bytes</th><th>field</th></tr>
 *   <tr><td>0</td><td>8</td><td>{@code HGATECKP}</td></tr>
 *   <tr><td>8</td><td>4</td><td>format version, 1</td></tr>
 *   <tr><td>12</td><td>4</td><td>checksum of the header from byte 16 on</td></tr>
 *   <tr><td>16</td><td>8</td><td>cluster</td></tr>
 *   <tr><td>24</td><td>8</td><td>slot</td></tr>
 *   <tr><td>32</td><td>8</td><td>ballot</td></tr>
 *   <tr><td>40</td><td>4</td><td>length of the metadata</td></tr>
 *   <tr><td>44</td><td>4</td><td>0</td></tr>
 *   <tr><td>48</td><td></td><td>metadata</td></tr>
 *   <tr><td>chunk + 0</td><td>4</td><td>checksum of cluster, slot, ballot, index and bytes</td></tr>
 *   <tr><td>chunk + 4</td><td>4</td><td>length of the bytes</td></tr>
 *   <tr><td>chunk + 8</td><td>4</td><td>index, starting at 0</td></tr>
 *   <tr><td>chunk + 12</td><td></td><td>bytes</td></tr>
 *   <tr><td>trailer + 0</td><td>8</td><td>{@code HGATEND!}</td></tr>
 *   <tr><td>trailer + 8</td><td>4</td><td>number of chunks</td></tr>
 *   <tr><td>trailer + 12</td><td>8</td><td>length of the bytes of all chunks</td></tr>
 *   <tr><td>trailer + 20</td><td>4</td><td>checksum of the header and the bytes of all chunks</td></tr>
 *   <tr><td>trailer + 24</td><td>4</td><td>checksum of the trailer before this field</td></tr>
 * </table>
 */
@NullMarked
package io.headgate.log;

import org.jspecify.annotations.NullMarked;
