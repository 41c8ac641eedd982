package io.headgate.sql.function.text;

/** The case mappings of locale C, which change only ASCII letters. */
final class LocaleCCase {
    private LocaleCCase() {}

    static String lower(String text) {
        return shift(text, 'A', 'a');
    }

    static String upper(String text) {
        return shift(text, 'a', 'A');
    }

    /** Capitalises each run of letters and digits. */
    static String initcap(String text) {
        char[] units = text.toCharArray();
        boolean isInWord = false;
        for (int i = 0; i < units.length; i++) {
            boolean isWordPart = units[i] < 128 && Character.isLetterOrDigit(units[i]);
            if (isWordPart) {
                units[i] = isInWord ? Character.toLowerCase(units[i]) : Character.toUpperCase(units[i]);
            }
            isInWord = isWordPart;
        }
        return new String(units);
    }

    private static String shift(String text, char from, char to) {
        char[] units = text.toCharArray();
        for (int i = 0; i < units.length; i++) {
            if (units[i] >= from && units[i] <= from + ('z' - 'a')) {
                units[i] = (char) (units[i] - from + to);
            }
        }
        return new String(units);
    }
}
