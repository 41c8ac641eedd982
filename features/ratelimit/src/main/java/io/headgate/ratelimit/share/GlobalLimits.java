package io.headgate.ratelimit.share;

import io.headgate.limit.KeyBans;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenAmounts;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The global rate limits of a node's configuration. Guarded by its monitor, which requests never take. */
public final class GlobalLimits {
    /** The bans that one node announces at a time: about 60 KB. */
    private static final int MAX_ANNOUNCED = 2_000;

    private SortedMap<String, GlobalLimit> limits = Collections.emptySortedMap();

    /** Written under the monitor, read by any thread. */
    private volatile byte @Nullable [] secret;

    private ShareHolder.Effect.Use use = new ShareHolder.Effect.Use(Collections.emptySortedMap(), 0);

    /** Whether the last attempt to reach the store failed. */
    private boolean isCutOff;

    /** Tokens delivered for limits that the divider's configuration has, and this node's does not have yet. */
    private final Map<String, Early> early = new HashMap<>();

    private record Early(TokenAmounts tokens, long sinceNanos) {}

    private boolean isFrozen;
    private Runnable onChange = () -> {};

    /** Sets the limits and applies their settings. A limit that is the same object as before keeps its state. */
    public synchronized void set(Map<String, GlobalLimit> next, long nowNanos) {
        limits = new TreeMap<>(next);
        configure(secret, nowNanos);
        limits.forEach((name, limit) -> {
            Early delivered = early.remove(name);
            if (delivered != null) {
                limit.restore(delivered.tokens, nowNanos - delivered.sinceNanos, nowNanos);
            }
        });
        use(use, nowNanos);
        onChange.run();
    }

    /** @param listener called under the monitor when the limits have been set or frozen */
    synchronized void onChange(Runnable listener) {
        onChange = listener;
    }

    private void configure(byte @Nullable [] its, long nowNanos) {
        var hash = new SecretHash(its == null ? new byte[SecretHash.SECRET_BYTES] : its);
        limits.values().forEach(limit -> limit.configure(hash, nowNanos));
        use(use, nowNanos);
    }

    /** Sets the secret that keys are hashed with until the store has been read. */
    public synchronized void beginWith(byte[] own) {
        if (secret == null) {
            secret = own;
        }
    }

    /** Returns the secret with which all nodes hash keys, or null. The array is replaced only when it changes. */
    public byte @Nullable [] secret() {
        return secret;
    }

    /** Savings under another secret belong to another store. Buckets are ready before requests use the new secret. */
    synchronized void secret(byte[] next, long nowNanos) {
        if (!Arrays.equals(secret, next)) {
            limits.values().forEach(limit -> limit.discardSavings(nowNanos));
            configure(next, nowNanos);
            secret = next;
        }
    }

    public synchronized void use(ShareHolder.Effect.Use next, long nowNanos) {
        use = next;
        limits.forEach((name, limit) -> limit.use(next.limits().get(name), next.untilNanos(), nowNanos));
        notifyAll();
    }

    /** Adopts a new version of the shares, and returns the released tokens by limit. */
    public synchronized SortedMap<String, TokenTransfer> adopt(ShareHolder.Effect.Adopt adopt, long nowNanos) {
        SortedMap<String, TokenTransfer> released = new TreeMap<>();
        limits.forEach((name, limit) -> {
            LimitShare share = adopt.use().limits().get(name);
            if (share != null && !isFrozen) {
                ShareDelivery delivery = adopt.deliveries().getOrDefault(name, ShareDelivery.NONE);
                released.put(
                        name,
                        limit.adopt(
                                share, delivery, adopt.mayRelease(), adopt.use().untilNanos(), nowNanos));
            }
        });
        released.values().removeIf(TokenTransfer.EMPTY::equals);
        adopt.deliveries().forEach((name, delivery) -> {
            if (!limits.containsKey(name)) {
                early.merge(
                        name,
                        new Early(delivery.tokens().tokens(), nowNanos),
                        (first, next) -> new Early(first.tokens.plus(next.tokens), first.sinceNanos));
            }
        });
        early.keySet().retainAll(adopt.use().limits().keySet());
        use(adopt.use(), nowNanos);
        return released;
    }

    /** Saves tokens before a lease ends. To be called about once a second, by a thread that the store cannot block. */
    public synchronized void tick(long nowNanos) {
        if (limits.values().stream().anyMatch(limit -> limit.hasTokensToMove(nowNanos))) {
            use(use, nowNanos);
        }
    }

    synchronized void cutOff(boolean isNow) {
        isCutOff = isNow;
        notifyAll();
    }

    /** Waits until the node has a share of each of these limits, the store proves unreachable, or time runs out. */
    public synchronized void awaitShares(Collection<GlobalLimit> awaited, Duration timeout)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        long leftNanos = timeout.toNanos();
        while (leftNanos > 0 && !isCutOff && !awaited.stream().allMatch(GlobalLimit::hasShare)) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            leftNanos = deadlineNanos - System.nanoTime();
        }
    }

    /** Gives up the shares but keeps their {@link #tokens}, so that they can be saved for the next process. */
    public synchronized void freeze() {
        isFrozen = true;
        onChange.run();
    }

    synchronized boolean isFrozen() {
        return isFrozen;
    }

    /** Returns all tokens that this node owns of a limit, as fractions of each key's burst. */
    public synchronized TokenAmounts tokens(GlobalLimit limit, long nowNanos) {
        return limit.tokens(nowNanos);
    }

    /** Adds what {@link #tokens} returned in an earlier process, {@code ageNanos} ago. */
    public synchronized void restore(GlobalLimit limit, TokenAmounts tokens, long ageNanos, long nowNanos) {
        limit.restore(tokens, ageNanos, nowNanos);
    }

    /** Fills this node's bucket of one key. The tokens are new, so the key may exceed the limit by one burst. */
    public synchronized void refill(GlobalLimit limit, long key, long nowNanos) {
        limit.refill(key, nowNanos);
    }

    /** Measures the demand. */
    public synchronized ShareHolder.Input.Wanted measure(long nowNanos) {
        SortedMap<String, SortedMap<String, Long>> wanted = new TreeMap<>();
        SortedMap<String, ShareActivity> activity = new TreeMap<>();
        limits.forEach((name, limit) -> {
            SortedMap<String, Long> keys = limit.wanted(nowNanos);
            if (!keys.isEmpty()) {
                wanted.put(name, keys);
            }
            activity.put(name, limit.activity(nowNanos));
        });
        return new ShareHolder.Input.Wanted(wanted, activity);
    }

    public synchronized Collection<ShareDivider.Limit> toDivide() {
        return limits.entrySet().stream()
                .map(each -> each.getValue().toDivide(each.getKey()))
                .toList();
    }

    /** Returns the bans of the limits that have any, by name. */
    synchronized SortedMap<String, KeyBans> bans() {
        SortedMap<String, KeyBans> bans = new TreeMap<>();
        limits.forEach((name, limit) -> {
            KeyBans its = limit.bans();
            if (its != null) {
                bans.put(name, its);
            }
        });
        return bans;
    }

    /** Bans the keys that an audit has found over their quota. */
    public void impose(Collection<ShareDivider.LimitKey> keys, long nowNanos) {
        SortedMap<String, KeyBans> bans = bans();
        for (ShareDivider.LimitKey key : keys) {
            KeyBans its = bans.get(key.limit());
            if (its != null) {
                its.impose(GlobalLimit.key(key.key()), nowNanos);
            }
        }
    }

    /** Returns a batch of the bans that have not been published yet: the remaining time by limit and key. */
    SortedMap<String, SortedMap<Long, Long>> unannouncedBans(long nowNanos) {
        SortedMap<String, SortedMap<Long, Long>> batch = new TreeMap<>();
        SortedMap<String, KeyBans> bans = bans();
        bans.forEach((name, its) ->
                batch.put(name, its.unannounced(Math.ceilDiv(MAX_ANNOUNCED, bans.size()), nowNanos)));
        batch.values().removeIf(Map::isEmpty);
        return batch;
    }

    synchronized boolean isEmpty() {
        return limits.isEmpty();
    }

    /** Returns the names in order. */
    public synchronized List<String> names() {
        return List.copyOf(limits.keySet());
    }
}
