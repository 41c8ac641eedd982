package io.headgate.sql.value.text;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** An immutable mapping of code points to one case. No code point changes its length in UTF-16. */
public final class CaseMapping {
    /** The code points that change, ascending, and their images. */
    private final int[] sources;

    private final int[] images;

    /** The images of the alphabets up to Armenian, which need no search. */
    private final int[] direct = new int[0x590];

    /** Creates a mapping from runs of four numbers: first, last, step, and the image of the first. */
    CaseMapping(List<int[]> runs) {
        var pairs = new TreeMap<Integer, Integer>();
        for (int[] run : runs) {
            for (int source = run[0]; source <= run[1]; source += run[2]) {
                pairs.put(source, source - run[0] + run[3]);
            }
        }
        sources = pairs.keySet().stream().mapToInt(Integer::intValue).toArray();
        images = pairs.values().stream().mapToInt(Integer::intValue).toArray();
        Arrays.setAll(direct, source -> pairs.getOrDefault(source, source));
    }

    public int apply(int codePoint) {
        if (codePoint < direct.length) {
            return direct[codePoint];
        }
        int found = Arrays.binarySearch(sources, codePoint);
        return found < 0 ? codePoint : images[found];
    }

    public String apply(String text) {
        var units = new char[text.length()];
        for (int i = 0; i < units.length; ) {
            i += Character.toChars(apply(text.codePointAt(i)), units, i);
        }
        return new String(units);
    }

    /** Adds the images of an inclusive range that lie outside it, and returns how many code points it has mapped. */
    public int addImages(int first, int last, CodePointSet.Builder set) {
        int found = Arrays.binarySearch(sources, first);
        int start = found < 0 ? ~found : found;
        int end = start;
        for (; end < sources.length && sources[end] <= last; end++) {
            if (images[end] < first || images[end] > last) {
                set.add(images[end], images[end]);
            }
        }
        return end - start;
    }
}
