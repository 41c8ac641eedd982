package io.headgate.sql.differential;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates regular expressions and texts over a small alphabet, so that many of them match in several ways. */
final class PatternGenerator {
    private static final List<String> ATOMS = words("a a a b b c . . [ab] [^a] \\w \\W A é 😀 \\n \\s [[:upper:]]");
    private static final List<String> ANCHORS = words("^ $ \\m \\M \\y \\Y \\A \\Z");
    private static final List<String> QUANTIFIERS =
            words("* * + + ? *? +? ?? {2} {1} {0} {0,2} {1,2} {2,} {2,3} {0,3}? {1,1}? {1,1} {2,}? {2}?");
    private static final List<String> OPENERS = words("( ( ( ( (?: (?:");
    private static final List<String> LOOKAROUNDS = words("(?= (?! (?<= (?<!");
    private static final List<String> LEXEMES = words("""
            a b A 1 2 , - - ( ) ( ) [ [ ] ] [^ { } {1 {1, * + ? | ^ $ . # \\ \\( \\) \\{ \\} \\1 \\2 \\10 \\0 \\141
            \\x61 \\u0061 \\d \\D \\b \\B \\c \\< \\> \\y \\q (? (?: (?# (?i) (?b) (?e) (?q) (?x) (?n) (?= (?<! ***
            ***: ***= [:alpha:] [:x:] [.a.] [.hyphen.] [=a=] [: :] [[:<:]] é""");
    private static final List<String> CHARACTERS =
            List.of("a", "a", "a", "a", "b", "b", "b", "c", "A", " ", "\n", "é", "😀");
    private static final List<String> FLAGS = List.of("", "", "", "", "i", "n", "p", "w");
    private static final List<String> SYNTAX_FLAGS =
            List.of("", "", "", "b", "b", "e", "x", "bx", "q", "i", "qi", "qn");

    /** Letters that are related by case, most of them irregularly. */
    private static final List<String> CASE_FAMILIES =
            List.of("é É", "σ ς Σ", "ǆ ǅ Ǆ", "i I ı İ", "ß ẞ ſ s", "𐐨 𐐀", "ⓐ Ⓐ 中 ٣");

    /** The arguments of a regular expression function. */
    record Example(String text, String pattern, String flags) {}

    private final RandomGenerator random;
    private int groups;

    PatternGenerator(RandomGenerator random) {
        this.random = random;
    }

    /** Returns an example that exercises greediness, groups and constraints. */
    Example structured() {
        groups = 0;
        return new Example(several(CHARACTERS, 9), alternation(3), pick(FLAGS));
    }

    /** Returns an example that exercises the syntax of all flavors. Many are invalid. */
    Example lexical() {
        String pattern = several(LEXEMES, 5) + (random.nextInt(8) == 0 ? " " : "") + several(LEXEMES, 3);
        return new Example(several(CHARACTERS, 4) + pattern + "a1-ab", pattern, pick(SYNTAX_FLAGS));
    }

    /** Replaces the letter A of an example with letters of one family, and spaces with those of Unicode. */
    Example withUnicode(Example example) {
        List<String> family = words(pick(CASE_FAMILIES));
        UnaryOperator<String> replace = text -> Pattern.compile("[aA](?![l:])")
                .matcher(text)
                .replaceAll(_ -> pick(family))
                .replace(" ", pick(List.of(" ", "\u2003", "\u00a0")));
        return new Example(
                replace.apply(example.text()),
                replace.apply(example.pattern()),
                example.flags() + pick(List.of("", "i")));
    }

    private String alternation(int depth) {
        var pattern = new StringBuilder();
        for (int items = random.nextInt(12) == 0 ? 0 : random.nextInt(1, 4); items > 0; items--) {
            pattern.append(item(depth));
        }
        return random.nextInt(4) == 0 ? pattern + "|" + alternation(depth - 1) : pattern.toString();
    }

    private String item(int depth) {
        int kind = random.nextInt(depth > 0 ? 24 : 14);
        if (kind == 0) {
            return pick(ANCHORS);
        }
        if (kind == 14) {
            int before = groups;
            String constraint = pick(LOOKAROUNDS) + alternation(depth - 2) + ")";
            groups = before;
            return constraint;
        }
        String atom =
                kind == 1 && groups > 0 ? "\\" + random.nextInt(1, groups + 1) : kind < 14 ? pick(ATOMS) : group(depth);
        return random.nextBoolean() ? atom : atom + pick(QUANTIFIERS);
    }

    private String group(int depth) {
        String opener = pick(OPENERS);
        String group = opener + alternation(depth - 1) + ")";
        groups += opener.equals("(") ? 1 : 0;
        return group;
    }

    private String several(List<String> pieces, int bound) {
        return Stream.generate(() -> pick(pieces)).limit(random.nextInt(bound)).collect(Collectors.joining());
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> words(String text) {
        return List.of(text.split("\\s", -1));
    }
}
