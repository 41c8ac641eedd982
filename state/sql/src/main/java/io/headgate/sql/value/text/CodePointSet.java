package io.headgate.sql.value.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** An immutable set of code points. */
public final class CodePointSet {
    public static final CodePointSet ALL =
            new Builder().add(0, Integer.MAX_VALUE - 1).build();

    /** The ascending code points at which membership changes, starting with the first member. */
    private final int[] boundaries;

    /** The members below 64 and from 64 to 127, as bits. */
    private final long lowAscii;

    private final long highAscii;

    private CodePointSet(int[] boundaries) {
        this.boundaries = boundaries;
        var ascii = new long[2];
        for (int i = 0; i < boundaries.length; i += 2) {
            for (int member = boundaries[i]; member < Math.min(boundaries[i + 1], 128); member++) {
                ascii[member / Long.SIZE] |= 1L << member;
            }
        }
        lowAscii = ascii[0];
        highAscii = ascii[1];
    }

    /** Returns the set of inclusive ranges, each written as two characters. */
    public static CodePointSet ofRanges(String pairs) {
        var builder = new Builder();
        for (int i = 0; i < pairs.length(); i += 2) {
            builder.add(pairs.charAt(i), pairs.charAt(i + 1));
        }
        return builder.build();
    }

    public boolean contains(int codePoint) {
        if (codePoint < 128) {
            return ((codePoint < Long.SIZE ? lowAscii : highAscii) >>> codePoint & 1) != 0;
        }
        int found = Arrays.binarySearch(boundaries, codePoint);
        return (found < 0 ? ~found : found + 1) % 2 == 1;
    }

    public boolean isEmpty() {
        return boundaries.length == 0;
    }

    public CodePointSet complement() {
        var builder = new Builder();
        int first = 0;
        for (int i = 0; i < boundaries.length; i += 2) {
            builder.add(first, boundaries[i] - 1);
            first = boundaries[i + 1];
        }
        return builder.add(first, Integer.MAX_VALUE - 1).build();
    }

    public int rangeCount() {
        return boundaries.length / 2;
    }

    CodePointSet union(CodePointSet other) {
        return new Builder().add(this).add(other).build();
    }

    CodePointSet without(CodePointSet other) {
        return complement().union(other).complement();
    }

    /** Collects ranges in any order. */
    public static final class Builder {
        private record Range(int first, int last) {}

        private final List<Range> ranges = new ArrayList<>();

        public Builder add(int first, int last) {
            if (first <= last) {
                ranges.add(new Range(first, last));
            }
            return this;
        }

        public Builder add(CodePointSet set) {
            for (int i = 0; i < set.boundaries.length; i += 2) {
                add(set.boundaries[i], set.boundaries[i + 1] - 1);
            }
            return this;
        }

        public CodePointSet build() {
            ranges.sort(Comparator.comparingInt(Range::first));
            var boundaries = new int[2 * ranges.size()];
            int count = 0;
            for (Range range : ranges) {
                if (count == 0 || range.first() > boundaries[count - 1]) {
                    boundaries[count] = range.first();
                    count += 2;
                }
                boundaries[count - 1] = Math.max(boundaries[count - 1], range.last() + 1);
            }
            return new CodePointSet(Arrays.copyOf(boundaries, count));
        }
    }
}
