package io.headgate.ratelimit.share;

import io.headgate.limit.TokenAmounts;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rate limit tokens in transit between a node and the divider, in their stored form. Amounts are fractions of each
 * key's burst.
 *
 * @param others the amount of every key that is not in {@code keys}
 */
public record TokenTransfer(double others, SortedMap<String, Double> keys) {
    /**
     * The maximum number of keys that a transfer lists with less than the default, at about 40 bytes each. If more keys
     * have used their tokens, the default is lowered instead.
     */
    static final int MAX_KEYS = 500;

    public static final TokenTransfer EMPTY = of(TokenAmounts.NONE);

    static TokenTransfer of(TokenAmounts tokens) {
        return of(tokens, LimitShare.NOTHING);
    }

    /** Also has room for the negotiated keys of the share with which the tokens move. */
    static TokenTransfer of(TokenAmounts tokens, LimitShare share) {
        TokenAmounts limited = tokens.limitedTo(
                MAX_KEYS + share.keys().size() + share.yielded().size());
        SortedMap<String, Double> keys = new TreeMap<>();
        limited.keys().forEach(key -> keys.put(GlobalLimit.text(key), limited.get(key)));
        return new TokenTransfer(limited.others(), keys);
    }

    public TokenAmounts tokens() {
        return TokenAmounts.of(
                others,
                keys.keySet().stream().mapToLong(GlobalLimit::key),
                key -> keys.getOrDefault(GlobalLimit.text(key), others));
    }
}
