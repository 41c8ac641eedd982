package io.headgate.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the first of many regular expressions that matches a text, without running most of them. Immutable.
 *
 * <p>Most patterns require some literal text. Each is indexed under one 4-gram of that text, in lower case: the one
 * that the fewest other patterns require. A lookup runs only the patterns whose 4-gram occurs in the text, and those
 * that have none. Of {@code /news/(\d+)}, {@code /newt/(\d+)} and {@code .*}, indexed under {@code news}, {@code newt}
 * and nothing, the text {@code /news/7} runs the first, and {@code /about} only the last. Unlike an index of prefixes,
 * this also serves lists such as {@code (?i).*somebot.*}.
 */
public final class RegexList {
    /** The result if no pattern matches. */
    public static final int NONE = -1;

    /** The result if a pattern or the whole lookup has reached its limit, so that the first match is unknown. */
    public static final int GAVE_UP = -2;

    /** The length of the text times the number of patterns that run on it: 512 patterns on 8 KiB. */
    private static final int MAX_SCANNED_BYTES = 1 << 22;

    private static final Pattern ESCAPE = Pattern.compile("\\\\.", Pattern.DOTALL);

    private final List<TextRegex> patterns;
    private final BitSet unindexed = new BitSet();
    /** Sorted; each element has a 4-gram in its upper half and the position of a pattern in its lower half. */
    private final long[] index;

    public RegexList(List<TextRegex> patterns) {
        this.patterns = List.copyOf(patterns);
        List<Set<Integer>> required = new ArrayList<>(patterns.size());
        Map<Integer, Integer> frequency = new HashMap<>();
        for (TextRegex pattern : patterns) {
            Set<Integer> grams = RequiredGrams.of(pattern.toString());
            grams.forEach(gram -> frequency.merge(gram, 1, Integer::sum));
            required.add(grams);
        }
        long[] entries = new long[patterns.size()];
        int count = 0;
        for (int i = 0; i < required.size(); i++) {
            if (required.get(i).isEmpty()) {
                unindexed.set(i);
            } else {
                int rarest = required.get(i).stream()
                        .min(Comparator.comparingInt(gram -> frequency.getOrDefault(gram, 0)))
                        .orElseThrow();
                entries[count++] = (long) rarest << 32 | i;
            }
        }
        index = Arrays.copyOf(entries, count);
        Arrays.sort(index);
    }

    public int size() {
        return patterns.size();
    }

    public TextRegex get(int position) {
        return patterns.get(position);
    }

    /** Returns the position of the first pattern that matches the whole text, {@link #NONE} or {@link #GAVE_UP}. */
    public int firstMatch(String text) {
        if (patterns.isEmpty()) {
            return NONE;
        }
        byte[] bytes = text.getBytes(ISO_8859_1);
        BitSet candidates = candidates(bytes);
        int scanned = 0;
        try {
            for (int i = candidates.nextSetBit(0); i >= 0; i = candidates.nextSetBit(i + 1)) {
                scanned += bytes.length;
                if (scanned > MAX_SCANNED_BYTES) {
                    return GAVE_UP;
                }
                if (patterns.get(i).matches(bytes)) {
                    return i;
                }
            }
            return NONE;
        } catch (BoundedRegex.GaveUp _) {
            return GAVE_UP;
        }
    }

    /** Returns the positions of the patterns that may match. */
    BitSet candidates(byte[] text) {
        var candidates = new BitSet(patterns.size());
        int gram = 0;
        for (int i = 0; i < text.length && index.length > 0; i++) {
            gram = gram << 8 | lowerCase(text[i] & 0xFF);
            int found = Arrays.binarySearch(index, (long) gram << 32);
            // A pattern that is marked already means that this 4-gram has occurred before.
            for (int at = found < 0 ? -found - 1 : found;
                    at < index.length && (int) (index[at] >> 32) == gram && !candidates.get((int) index[at]);
                    at++) {
                candidates.set((int) index[at]);
            }
        }
        candidates.or(unindexed);
        return candidates;
    }

    private static int lowerCase(int octet) {
        return octet >= 'A' && octet <= 'Z' ? octet | 0x20 : octet;
    }

    /** Collects the 4-grams that every match of one pattern contains. */
    private static final class RequiredGrams {
        private final Set<Integer> grams = new HashSet<>();
        private int gram;
        private int runLength;

        static Set<Integer> of(String pattern) {
            var required = new RequiredGrams();
            RegexParser.parse(withoutWordBoundaries(pattern)).ifPresent(required::visit);
            return required.grams;
        }

        /** The parser rejects {@code \b}, which is common in block lists. A pattern matches no less without it. */
        private static String withoutWordBoundaries(String pattern) {
            return pattern.contains("\\Q") || !pattern.contains("\\b")
                    ? pattern
                    : ESCAPE.matcher(pattern)
                            .replaceAll(escape ->
                                    escape.group().equals("\\b") ? "(?:)" : Matcher.quoteReplacement(escape.group()));
        }

        private void visit(RegexNode node) {
            switch (node) {
                case RegexNode.Sequence(var parts) -> parts.forEach(this::visit);
                case RegexNode.One(var octets)
                when isOneLetter(octets) -> {
                    gram = gram << 8 | lowerCase(octets.nextSetBit(0));
                    if (++runLength >= Integer.BYTES) {
                        grams.add(gram);
                    }
                }
                case RegexNode.One _, RegexNode.Position _, RegexNode.Choice _, RegexNode.Repeat _ -> runLength = 0;
            }
        }

        private static boolean isOneLetter(BitSet octets) {
            return !octets.isEmpty()
                    && octets.cardinality() <= 2
                    && lowerCase(octets.nextSetBit(0)) == lowerCase(octets.length() - 1);
        }
    }
}
