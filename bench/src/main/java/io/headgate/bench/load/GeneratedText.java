package io.headgate.bench.load;

import java.util.Random;

/** Generates words of unequal frequency, so that gzip has as much work as with real text. */
public final class GeneratedText {
    private static final int VOCABULARY = 1_000;

    private GeneratedText() {}

    /** Returns ASCII text, which is always the same for a length. */
    public static String of(int length) {
        var random = new Random(length);
        var text = new StringBuilder();
        while (text.length() < length) {
            int word = (int) Math.pow(VOCABULARY, random.nextDouble());
            text.append(Integer.toString((word * 0x9E3779B1) >>> (word % 16 + 1), Character.MAX_RADIX))
                    .append(' ');
        }
        return text.substring(0, length);
    }
}
