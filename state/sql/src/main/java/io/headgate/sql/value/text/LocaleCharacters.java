package io.headgate.sql.value.text;

import io.headgate.sql.value.FactTable;
import io.headgate.sql.value.SqlLocale;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The character classes and case mappings of a locale. Immutable.
 *
 * <p>Those of C.UTF-8 are the properties of Unicode 14 as PostgreSQL reports them with glibc 2.36. They come from
 * {@code unicode-14.tsv} and not from the Java runtime, because stored index keys depend on them. That file must never
 * change: a newer version of Unicode needs a new locale.
 */
public final class LocaleCharacters {
    public static final LocaleCharacters C = new LocaleCharacters(List.of(
            new String[] {"alpha", "41-5a 61-7a"},
            new String[] {"lower", "61-7a"},
            new String[] {"upper", "41-5a"},
            new String[] {"space", "9-d 20"},
            new String[] {"print", "20-7e"},
            new String[] {"tolower", "41-5a/1>61"},
            new String[] {"toupper", "61-7a/1>41"}));

    /** Loaded at first use. */
    private static final class Unicode {
        static final LocaleCharacters CHARACTERS =
                new LocaleCharacters(FactTable.rows(LocaleCharacters.class, "unicode-14.tsv"));
    }

    private final Map<String, CodePointSet> classes = new HashMap<>();
    private final CodePointSet alphanumeric;
    private final CodePointSet word;
    private final CodePointSet space;
    private final CaseMapping lower;
    private final CaseMapping upper;

    private LocaleCharacters(List<String[]> facts) {
        lower = new CaseMapping(runs(facts, "tolower"));
        upper = new CaseMapping(runs(facts, "toupper"));
        CodePointSet digit = CodePointSet.ofRanges("09");
        alphanumeric = readClass(facts, "alpha").union(digit);
        word = alphanumeric.union(CodePointSet.ofRanges("__"));
        space = readClass(facts, "space");
        CodePointSet graph = readClass(facts, "print").without(space);
        readClass(facts, "lower");
        readClass(facts, "upper");
        classes.put("alnum", alphanumeric);
        classes.put("word", word);
        classes.put("graph", graph);
        classes.put("punct", graph.without(alphanumeric));
        classes.put("digit", digit);
        classes.put("xdigit", CodePointSet.ofRanges("09AFaf"));
        classes.put("ascii", CodePointSet.ofRanges("\0\177"));
        classes.put("blank", CodePointSet.ofRanges("\t\t  "));
        classes.put("cntrl", CodePointSet.ofRanges("\0\037\177\237"));
    }

    public static LocaleCharacters of(SqlLocale locale) {
        return switch (locale) {
            case C -> C;
            case C_UTF8 -> Unicode.CHARACTERS;
        };
    }

    /** Returns whether a text is ASCII, which all locales treat alike. */
    public static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 128) {
                return false;
            }
        }
        return true;
    }

    private CodePointSet readClass(List<String[]> facts, String name) {
        var members = new CodePointSet.Builder();
        runs(facts, name).forEach(run -> members.add(run[0], run[run.length - 1]));
        CodePointSet set = members.build();
        classes.put(name, set);
        return set;
    }

    private static List<int[]> runs(List<String[]> facts, String property) {
        return facts.stream()
                .filter(row -> row[0].equals(property))
                .flatMap(row -> Arrays.stream(row[1].split(" ", -1)))
                .map(run -> Arrays.stream(run.split("[-/>]", -1))
                        .mapToInt(number -> Integer.parseInt(number, 16))
                        .toArray())
                .toList();
    }

    /** Returns the class that {@code [:name:]} stands for. */
    public Optional<CodePointSet> characterClass(String name) {
        return Optional.ofNullable(classes.get(name));
    }

    public CodePointSet word() {
        return word;
    }

    public CodePointSet space() {
        return space;
    }

    public CaseMapping lower() {
        return lower;
    }

    public CaseMapping upper() {
        return upper;
    }

    /** Capitalises each run of letters and digits. */
    public String initcap(String text) {
        var units = new char[text.length()];
        boolean isInWord = false;
        for (int i = 0; i < units.length; ) {
            int mapped = (isInWord ? lower : upper).apply(text.codePointAt(i));
            isInWord = alphanumeric.contains(mapped);
            i += Character.toChars(mapped, units, i);
        }
        return new String(units);
    }
}
