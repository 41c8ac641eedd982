package io.headgate.sql.function;

import io.headgate.sql.value.FactTable;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** PostgreSQL's input, output and handler functions. Statements cannot call them, but drivers know types by them. */
public final class SupportFunctions {
    /** The names, in the order of their oids. */
    public static final Map<Integer, String> NAMES = Collections.unmodifiableMap(new TreeMap<>(
            FactTable.rows(SupportFunctions.class, "support-functions.tsv").stream()
                    .collect(Collectors.toMap(row -> Integer.parseInt(row[0]), row -> row[1]))));

    private SupportFunctions() {}
}
