package io.headgate.console.data;

import java.util.Comparator;
import java.util.List;

/**
 * A key that a rate limit or a quota has rejected, with the counts of all nodes.
 *
 * @param text the truncated key
 * @param fingerprint empty if the node has none for it
 * @param recent its rejections in the last 30 to 60 seconds
 */
public record LimitedKey(String limit, String text, String fingerprint, long refused, long recent) {
    /** Groups rows of {@code top_keys} or {@code top_quota_keys}. The most recent rejections come first. */
    public static List<LimitedKey> of(List<DataRow> rows) {
        return RowGroup.of(rows, "limit_name", "key", "fingerprint").stream()
                .map(key -> new LimitedKey(
                        key.text("limit_name"),
                        key.text("key"),
                        key.text("fingerprint"),
                        key.sum("refused"),
                        key.sum("recent")))
                .sorted(Comparator.comparingLong(LimitedKey::recent)
                        .thenComparingLong(LimitedKey::refused)
                        .reversed())
                .toList();
    }

    /** Returns whether the id of a manual ban is this key's. It has the first digits of the fingerprint. */
    public boolean hasBan(String id) {
        return fingerprint.startsWith(id.replaceFirst("^ban-", "fp-"));
    }
}
