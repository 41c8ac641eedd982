package io.headgate.cache.purge;

import io.headgate.cache.purge.PurgeMarks.Mark;
import io.headgate.cache.purge.PurgeRecord.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * The purges that a node has applied. Thread-safe: writers lock this object, and readers never lock.
 *
 * <p>Each URL, prefix and tag is a mark in one hash table, with the sequence of its last purge. A lookup hashes the
 * entry's URL once from left to right, and probes the table for the path, the query's parameters, each length that some
 * purged prefix has, and each tag. Its cost does not depend on the number of purges.
 *
 * <p>When the table reaches its bound, the older half of the marks is replaced by a floor, which purges every entry
 * that was fetched before the newest of them.
 */
public final class PurgeLog {
    /** Bounds the table at 4 MiB. At ten different purges per second, the floor is two to four hours in the past. */
    static final int MAX_MARKS = 1 << 17;

    /** Each lookup scans the spans. Beyond this number, the two oldest are joined. */
    private static final int MAX_SPANS = 16;

    // The kinds of marks.
    private static final int PATH_WITH_ANY_QUERY = 1;
    private static final int PATH_WITH_LISTED_PARAMETERS = 2;
    private static final int PARAMETER = 3;
    private static final int PREFIX = 4;
    private static final int TAG = 5;

    /** Immutable, except that the table gains marks. */
    private static final class Index {
        final long floor;
        final PurgeMarks marks;

        /** Ascending. */
        final int[] prefixLengths;

        final List<Span> spans;

        Index(long floor, PurgeMarks marks, int[] prefixLengths, List<Span> spans) {
            this.floor = floor;
            this.marks = marks;
            this.prefixLengths = prefixLengths;
            this.spans = spans;
        }
    }

    private final long epoch;
    private final int maxMarks;

    /** Written before {@link #sequence}, so that a reader that has seen a sequence finds all purges up to it. */
    private volatile Index index = new Index(0, new PurgeMarks(List.of()), new int[0], List.of());

    private volatile long sequence;

    private volatile boolean isCatchingUp;

    /** Creates an empty log with a new epoch. */
    public PurgeLog() {
        this(ThreadLocalRandom.current().nextLong(), MAX_MARKS);
    }

    PurgeLog(long epoch, int maxMarks) {
        this.epoch = epoch;
        this.maxMarks = maxMarks;
    }

    /** Returns the random number that identifies this log. A sequence of another epoch means nothing here. */
    public long epoch() {
        return epoch;
    }

    /** Returns the number that every purge increases. Read it before sending a fetch, or calling {@link #isPurged}. */
    public long sequence() {
        return sequence;
    }

    /** Returns whether the node is still asking for the purges that it has missed. It then reads nothing from disk. */
    public boolean isCatchingUp() {
        return isCatchingUp;
    }

    public void setCatchingUp(boolean isCatchingUp) {
        this.isCatchingUp = isCatchingUp;
    }

    /**
     * Returns whether an entry has been purged since its fetch was sent.
     *
     * @param url the {@link CacheUrl} of its key, so without the parameters that its route ignores
     * @param fetchedAtSequence the {@link #sequence} from before the fetch
     */
    public boolean isPurged(String url, List<String> tags, long fetchedAtSequence) {
        Index now = index;
        if (fetchedAtSequence < now.floor) {
            return true;
        }
        for (int i = 0; i < now.spans.size(); i++) {
            Span span = now.spans.get(i);
            if (span.from() <= fetchedAtSequence && fetchedAtSequence < span.to()) {
                return true;
            }
        }
        for (int i = 0; i < tags.size(); i++) {
            if (now.marks.sequence(tagHash(tags.get(i))) > fetchedAtSequence) {
                return true;
            }
        }
        return isUrlPurged(now.marks, url, fetchedAtSequence) || isPrefixPurged(now, url, fetchedAtSequence);
    }

    private boolean isUrlPurged(PurgeMarks marks, String url, long fetchedAtSequence) {
        int pathEnd = indexOrEnd(url, '?', 0);
        long path = absorb(epoch, url, 0, pathEnd);
        if (marks.sequence(finish(path, PATH_WITH_ANY_QUERY)) > fetchedAtSequence) {
            return true;
        }
        boolean isListed = marks.sequence(finish(path, PATH_WITH_LISTED_PARAMETERS)) > fetchedAtSequence;
        int from = pathEnd + 1;
        while (isListed && from < url.length()) {
            int to = indexOrEnd(url, '&', from);
            isListed = to == from || marks.sequence(parameterHash(path, url, from, to)) > fetchedAtSequence;
            from = to + 1;
        }
        return isListed;
    }

    private boolean isPrefixPurged(Index now, String url, long fetchedAtSequence) {
        long state = epoch;
        int hashed = 0;
        for (int length : now.prefixLengths) {
            if (length > url.length()) {
                return false;
            }
            state = absorb(state, url, hashed, length);
            hashed = length;
            if (now.marks.sequence(finish(state, PREFIX)) > fetchedAtSequence) {
                return true;
            }
        }
        return false;
    }

    /** Applies a purge in memory only. A node's purges go through its {@code PurgeJournal}. */
    public void add(Purge purge) {
        addAll(List.of(purge));
    }

    /** Applies purges under one new sequence, and returns the change. An empty list only advances the sequence. */
    synchronized PurgeRecord addAll(List<Purge> purges) {
        long next = sequence + 1;
        long floor = 0;
        List<Mark> marks = new ArrayList<>();
        List<Integer> prefixLengths = new ArrayList<>();
        List<Span> spans = new ArrayList<>();
        for (Purge purge : purges) {
            switch (purge) {
                case Purge.Url(String url) -> markUrl(url, next, marks);
                case Purge.Prefix(String prefix) -> {
                    marks.add(new Mark(finish(absorb(epoch, prefix, 0, prefix.length()), PREFIX), next));
                    prefixLengths.add(prefix.length());
                }
                case Purge.Tag(String tag) -> marks.add(new Mark(tagHash(tag), next));
                case Purge.All() -> floor = next;
                case Purge.Since(long from) -> spans.add(new Span(from, next));
            }
        }
        var change = new PurgeRecord(next, floor, marks, prefixLengths, spans);
        apply(change);
        return change;
    }

    private void markUrl(String url, long next, List<Mark> marks) {
        int pathEnd = indexOrEnd(url, '?', 0);
        long path = absorb(epoch, url, 0, pathEnd);
        marks.add(new Mark(
                finish(path, pathEnd == url.length() ? PATH_WITH_ANY_QUERY : PATH_WITH_LISTED_PARAMETERS), next));
        int from = pathEnd + 1;
        while (from < url.length()) {
            int to = indexOrEnd(url, '&', from);
            marks.add(new Mark(parameterHash(path, url, from, to), next));
            from = to + 1;
        }
    }

    /** Merges a record of this epoch into the log. */
    synchronized void apply(PurgeRecord change) {
        long floor = Math.max(index.floor, change.floor());
        PurgeMarks marks = floor > index.floor ? new PurgeMarks(index.marks.above(floor)) : index.marks;
        // No older prefix matters once the table is empty.
        int[] prefixLengths = marks.size() == 0 ? new int[0] : index.prefixLengths;
        for (Mark mark : change.marks()) {
            if (marks.size() >= maxMarks) {
                List<Mark> oldestFirst = marks.above(0);
                oldestFirst.sort(Comparator.comparingLong(Mark::sequence));
                floor = Math.max(floor, oldestFirst.get(maxMarks / 2).sequence());
                marks = new PurgeMarks(marks.above(floor));
            } else if (marks.isFull()) {
                marks = new PurgeMarks(marks.above(floor));
            }
            marks.put(mark);
        }
        index = new Index(floor, marks, union(prefixLengths, change.prefixLengths()), spans(floor, change.spans()));
        sequence = Math.max(sequence, change.sequence());
    }

    /** Returns the whole content. */
    synchronized PurgeRecord snapshot() {
        List<Integer> prefixLengths = Arrays.stream(index.prefixLengths).boxed().toList();
        return new PurgeRecord(sequence, index.floor, index.marks.above(index.floor), prefixLengths, index.spans);
    }

    private static int[] union(int[] lengths, List<Integer> added) {
        if (added.isEmpty()) {
            return lengths;
        }
        return IntStream.concat(Arrays.stream(lengths), added.stream().mapToInt(Integer::intValue))
                .distinct()
                .sorted()
                .toArray();
    }

    private List<Span> spans(long floor, List<Span> added) {
        List<Span> spans = new ArrayList<>(index.spans);
        for (Span span : added) {
            spans.removeIf(older -> span.from() <= older.from() && older.to() <= span.to());
            spans.add(span);
        }
        spans.removeIf(span -> span.to() <= floor);
        while (spans.size() > MAX_SPANS) {
            Span first = spans.removeFirst();
            Span second = spans.removeFirst();
            spans.addFirst(new Span(Math.min(first.from(), second.from()), Math.max(first.to(), second.to())));
        }
        return List.copyOf(spans);
    }

    // The hashes are in journals, so changing them needs a new version of that format.

    private long tagHash(String tag) {
        long state = epoch;
        for (int i = 0; i < tag.length(); i++) {
            char next = tag.charAt(i);
            state = absorb(state, next >= 'A' && next <= 'Z' ? next + ('a' - 'A') : next);
        }
        return finish(state, TAG);
    }

    private static long parameterHash(long path, String url, int from, int to) {
        return finish(absorb(absorb(path, '?'), url, from, to), PARAMETER);
    }

    private static long absorb(long start, String text, int from, int to) {
        long state = start;
        for (int i = from; i < to; i++) {
            state = absorb(state, text.charAt(i));
        }
        return state;
    }

    private static long absorb(long state, int value) {
        long product = (state ^ value) * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 32);
    }

    private static long finish(long state, int kind) {
        return absorb(absorb(state, Character.MAX_VALUE + kind), 0) | Long.MIN_VALUE;
    }

    private static int indexOrEnd(String text, char wanted, int from) {
        int found = text.indexOf(wanted, from);
        return found < 0 ? text.length() : found;
    }
}
