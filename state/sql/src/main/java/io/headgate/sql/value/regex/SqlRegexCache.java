package io.headgate.sql.value.regex;

import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.value.SqlLocale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Recently compiled regular expressions, so that a pattern is not compiled for every row. Thread-safe. */
public final class SqlRegexCache {
    /**
     * The total of pattern lengths and automaton sizes: room for the largest expression, or hundreds of usual ones.
     */
    private static final int CAPACITY = 2 * SqlLimits.MAX_REGEX_SIZE;

    /** The cache of all sessions. */
    public static final SqlRegexCache SHARED = new SqlRegexCache();

    private record Key(String pattern, RegexOptions options, SqlLocale locale) {}

    private final Map<Key, SqlRegex> compiled = new ConcurrentHashMap<>();

    /** Guarded by this object, as are changes of the map. */
    private int weight;

    public SqlRegex get(String pattern, RegexOptions options, SqlLocale locale) {
        var key = new Key(pattern, options, locale);
        SqlRegex regex = compiled.get(key);
        if (regex == null) {
            regex = SqlRegex.compile(pattern, options, locale);
            add(key, regex);
        }
        return regex;
    }

    /** Starts over when full, which keeps reads free of locks and bookkeeping. */
    private synchronized void add(Key key, SqlRegex regex) {
        int added = key.pattern().length() + regex.size();
        if (weight + added > CAPACITY) {
            compiled.clear();
            weight = 0;
        }
        compiled.put(key, regex);
        weight += added;
    }
}
