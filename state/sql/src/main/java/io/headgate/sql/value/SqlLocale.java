package io.headgate.sql.value;

import java.util.Arrays;
import java.util.Optional;

/** The locales that a database can have. Both sort by code point; they differ in letters and their cases. */
public enum SqlLocale {
    /** Only ASCII has letters. */
    C("C"),
    /** The letters and simple case mappings of Unicode 14. */
    C_UTF8("C.UTF-8");

    private final String label;

    SqlLocale(String label) {
        this.label = label;
    }

    public static Optional<SqlLocale> labelled(String label) {
        return Arrays.stream(values()).filter(each -> each.label.equals(label)).findFirst();
    }

    /** Returns the value of {@code lc_ctype}, which the catalog also stores. */
    public String label() {
        return label;
    }
}
