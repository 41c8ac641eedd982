package io.headgate.fleet.quota;

import io.headgate.limit.Tokens;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tokens on their way between a node and the divider, in their stored form. Amounts are fractions of each key's burst.
 *
 * @param others the amount of every key that is not in {@code keys}
 */
public record TokenParcel(double others, SortedMap<String, Double> keys) {
    /**
     * The keys that a parcel lists as having less than the default, at about 40 bytes each. If more keys have used
     * their tokens, the default is lowered instead.
     */
    static final int MAX_KEYS = 500;

    public static final TokenParcel EMPTY = of(Tokens.NONE);

    static TokenParcel of(Tokens tokens) {
        Tokens limited = tokens.limitedTo(MAX_KEYS);
        SortedMap<String, Double> keys = new TreeMap<>();
        limited.keys().forEach(key -> keys.put(ShareLimit.text(key), limited.get(key)));
        return new TokenParcel(limited.others(), keys);
    }

    public Tokens tokens() {
        return Tokens.of(
                others,
                keys.keySet().stream().mapToLong(ShareLimit::key),
                key -> keys.getOrDefault(ShareLimit.text(key), others));
    }
}
