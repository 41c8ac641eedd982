package io.headgate.fleet.sealed;

import java.util.regex.Pattern;

/** The rule for the keys of entries, which all implementations of {@link EntryStorage} share. */
public final class EntryKeys {
    private static final Pattern VALID = Pattern.compile("[ -~]{1,400}");

    private EntryKeys() {}

    public static void check(String key) {
        if (!VALID.matcher(key).matches()) {
            throw new IllegalArgumentException("key: " + key + " (expected: 1..400 printable ASCII characters)");
        }
    }
}
