package io.headgate.cache.purge;

import java.util.List;

/**
 * A change of a {@link PurgeLog}, or its whole content, in the form that the journal stores. It has only hashes, so
 * URLs and tags cannot be read from it.
 *
 * @param sequence the log's sequence after the change
 * @param floor entries with a lower sequence are purged
 * @param prefixLengths the lengths of the prefixes among the marks
 */
record PurgeRecord(
        long sequence, long floor, List<PurgeMarks.Mark> marks, List<Integer> prefixLengths, List<Span> spans) {
    /** The entries whose sequence is in {@code [from, to)} are purged. */
    record Span(long from, long to) {}

    PurgeRecord {
        marks = List.copyOf(marks);
        prefixLengths = List.copyOf(prefixLengths);
        spans = List.copyOf(spans);
    }

    /** Returns a record that only sets the sequence. */
    static PurgeRecord empty(long sequence) {
        return new PurgeRecord(sequence, 0, List.of(), List.of(), List.of());
    }
}
