package io.headgate.ratelimit;

import io.headgate.limit.SecretHash;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys that operators have banned, as requests look them up. Thread-safe.
 *
 * <p>A manual ban must also apply on a node that starts later, so its key is hashed with a secret of its own that all
 * nodes know. Only requests to a limit that has a manual ban compute that second hash.
 */
final class ManualBans {
    /**
     * The bans of all limits.
     *
     * @param untilNanos the end of each ban, by limit and key
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed, never compared
    private record Table(byte[] secret, Map<String, Map<Long, Long>> untilNanos) {}

    /** Null while there are no bans. Read by all event loops. */
    private volatile @Nullable Table table;

    /** Empty until the node knows it. */
    private volatile byte[] secret = new byte[0];

    /** Replaces all bans, and returns whether the secret has changed. The arguments must not change afterwards. */
    boolean set(byte[] newSecret, Map<String, Map<Long, Long>> untilNanos) {
        boolean isNew = !Arrays.equals(secret, newSecret);
        secret = newSecret;
        table = untilNanos.isEmpty() ? null : new Table(newSecret, untilNanos);
        return isNew;
    }

    /** Names one key of a request. Its fingerprint is the hash that a manual ban of the key would have. */
    TopRejectedKeys.Label label(CompiledRateLimit limit, LimitRequest request, int variant) {
        return label(limit.key().text(request, variant), sink -> limit.key().hash(request, variant, sink));
    }

    /** Names the key with these values. */
    TopRejectedKeys.Label label(CompiledRateLimit limit, List<String> values) {
        return label(limit.key().text(values), sink -> limit.counts(values, sink));
    }

    private TopRejectedKeys.Label label(String text, Consumer<LimitKeySink.Hashing> key) {
        byte[] known = secret;
        if (known.length == 0) {
            return new TopRejectedKeys.Label(text, /* fingerprint= */ null);
        }
        SecretHash hash = new SecretHash(known).begin();
        key.accept(new LimitKeySink.Hashing(hash));
        return new TopRejectedKeys.Label(
                text, LimitAccess.FINGERPRINT_PREFIX + HexFormat.of().toHexDigits(hash.end()));
    }

    /** Returns the remaining time of the longest ban among a request's keys, or 0. */
    long leftNanos(CompiledRateLimit limit, LimitRequest request, long nowNanos) {
        Table now = table;
        Map<Long, Long> bans =
                now == null ? null : now.untilNanos.get(limit.config().name());
        if (now == null || bans == null) {
            return 0;
        }
        var sink = new LimitKeySink.Hashing(new SecretHash(now.secret));
        int keys = Math.min(LimitKey.MAX_KEYS, limit.key().hash(request, /* variant= */ 0, sink));
        long leftNanos = 0;
        for (int variant = 0; variant < keys; variant++) {
            if (variant > 0) {
                limit.key().hash(request, variant, sink);
            }
            leftNanos = Math.max(leftNanos, bans.getOrDefault(sink.hash().end(), nowNanos) - nowNanos);
        }
        return leftNanos;
    }

    /** Returns the remaining time of the ban of the key with these values, or 0. */
    long leftNanos(CompiledRateLimit limit, List<String> values, long nowNanos) {
        Table now = table;
        Map<Long, Long> bans =
                now == null ? null : now.untilNanos.get(limit.config().name());
        if (now == null || bans == null) {
            return 0;
        }
        SecretHash hash = new SecretHash(now.secret).begin();
        return limit.counts(values, new LimitKeySink.Hashing(hash))
                ? Math.max(0, bans.getOrDefault(hash.end(), nowNanos) - nowNanos)
                : 0;
    }
}
