package io.headgate.auth.jwt;

import io.headgate.auth.spi.AuthDecision;
import io.headgate.proxy.filter.EvictingBudget;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The decisions about recently verified tokens. Confined to one event loop, and shared by its JWT authenticators. A
 * lookup allocates nothing. The caches of all loops have one budget, and evict the least recently used tokens.
 *
 * <p>An entry is found by its token and by the <em>identity</em> of the {@link VerificationKeys} that verified it. Each
 * authenticator has an instance of its own, and replaces it when a key changes. So an entry serves neither another
 * authenticator nor a changed configuration, and does not outlive the removal of its key.
 */
final class VerifiedTokenCache {
    /** About 4,000 tokens of 1 KiB with ten claims. It scales with the heap. */
    private static final long MAX_BYTES = 16L << 20;

    static final WorkerLocal<VerifiedTokenCache> OF_LOOP = new WorkerLocal<>(
            VerifiedTokenCache.class, (loop, shared) -> new VerifiedTokenCache(loop, shared, MAX_BYTES), _ -> {});

    // Estimates of the heap that objects take beside their content.
    private static final int ENTRY_OVERHEAD_BYTES = 512;
    private static final int TEXT_OVERHEAD_BYTES = 56;

    /** The end of a token is its signature, so this many bytes distinguish tokens as well as all would. */
    private static final int HASHED_BYTES = 24;

    private final SequencedMap<Token, Entry> entries = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
    private final Token probe = new Token();
    private final EvictingBudget.Account budget;

    /** The time of the latest lookup, which precedes every addition. */
    private long recentMillis;

    private static final class Entry {
        final AuthDecision.Allow decision;
        final long notBeforeMillis;
        final long expiryMillis;
        final long bytes;
        long usedMillis;

        Entry(AuthDecision.Allow decision, TokenVerifier.Result.Valid validity, long bytes, long usedMillis) {
            this.decision = decision;
            notBeforeMillis = validity.notBefore().toEpochMilli();
            expiryMillis = validity.expiry().toEpochMilli();
            this.bytes = bytes;
            this.usedMillis = usedMillis;
        }
    }

    VerifiedTokenCache(Executor loop, SharedResources shared, long maxBytes) {
        budget = shared.evictingBudget("verified tokens")
                .open(
                        loop,
                        () -> shared.cacheBytes(maxBytes),
                        () -> entries.firstEntry().getValue().usedMillis,
                        this::evictEldest);
    }

    private void evictEldest() {
        budget.removed(entries.pollFirstEntry().getValue().bytes);
    }

    /** Returns the decision about the token in a range of bytes; null if it is unknown or not valid at this time. */
    AuthDecision.@Nullable Allow find(VerificationKeys keys, byte[] bytes, int from, int to, long nowMillis) {
        Entry entry = entries.get(probe.set(keys, bytes, from, to));
        probe.clear();
        recentMillis = nowMillis;
        if (entry == null) {
            return null;
        }
        entry.usedMillis = nowMillis;
        return nowMillis >= entry.notBeforeMillis && nowMillis < entry.expiryMillis ? entry.decision : null;
    }

    /** Remembers the decision about a valid token, of which it makes a copy. */
    void add(
            VerificationKeys keys,
            byte[] bytes,
            int from,
            int to,
            TokenVerifier.Result.Valid validity,
            AuthDecision.Allow decision) {
        byte[] token = Arrays.copyOfRange(bytes, from, to);
        var entry = new Entry(decision, validity, token.length + estimateBytes(decision), recentMillis);
        Entry replaced = entries.put(new Token().set(keys, token, 0, token.length), entry);
        if (replaced != null) {
            budget.removed(replaced.bytes);
        }
        budget.added(entry.bytes);
    }

    private static long estimateBytes(AuthDecision.Allow decision) {
        long bytes = ENTRY_OVERHEAD_BYTES + 2L * decision.request().appended().length;
        for (Map.Entry<String, List<String>> claim : decision.user().claims().entrySet()) {
            bytes += 2L * TEXT_OVERHEAD_BYTES + claim.getKey().length();
            for (String value : claim.getValue()) {
                bytes += TEXT_OVERHEAD_BYTES + value.length();
            }
        }
        return bytes;
    }

    /** The key of an entry. Only the probe changes after it is first set. */
    private static final class Token {
        private static final byte[] NOTHING = {};

        private @Nullable VerificationKeys keys;
        private byte[] bytes = NOTHING;
        private int from;
        private int length;

        Token set(VerificationKeys newKeys, byte[] newBytes, int newFrom, int to) {
            keys = newKeys;
            bytes = newBytes;
            from = newFrom;
            length = to - newFrom;
            return this;
        }

        void clear() {
            keys = null;
            bytes = NOTHING;
        }

        @Override
        public int hashCode() {
            int hash = System.identityHashCode(keys);
            for (int i = Math.max(0, length - HASHED_BYTES); i < length; i++) {
                hash = 31 * hash + bytes[from + i];
            }
            return hash;
        }

        /** Takes the same time wherever two tokens differ, because a cached token is a secret. */
        @Override
        @SuppressWarnings("ReferenceEquality") // Equal keys of another authenticator must not match.
        public boolean equals(@Nullable Object other) {
            if (!(other instanceof Token that) || keys != that.keys || length != that.length) {
                return false;
            }
            int difference = 0;
            for (int i = 0; i < length; i++) {
                difference |= bytes[from + i] ^ that.bytes[that.from + i];
            }
            return difference == 0;
        }
    }
}
