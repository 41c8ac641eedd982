package io.headgate.ratelimit.share;

import static io.headgate.fleet.store.UnparsableRecordException.parse;

import io.headgate.base.Json;
import io.headgate.limit.KeyBans;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Exchanges the bans of global rate limits between nodes through the store. Blocks; confined to one thread.
 *
 * <p>A node appends its new bans as one batch, {@code /headgate/share/bans/NUMBER}, and every node reads the batches
 * that it has not seen. {@code /headgate/share/bans} holds the last number. The divider is not involved, so bans also
 * spread while it fails over. A batch is deleted with a later one once all its bans have ended.
 */
final class BanSync {
    private static final String ROOT = "/headgate/share/bans";

    /** Changes with every batch. */
    static final KeyRange COUNTER = KeyRange.of(Bytes.of(ROOT));

    private static final KeyRange BATCHES = KeyRange.prefix(Bytes.of(ROOT + "/"));
    private static final Pattern BATCH_KEY = Pattern.compile(ROOT + "/(0[0-9]{18})");

    /** The batches that are read or deleted at a time. */
    private static final int PAGE = 30;

    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** @param untilMillis the wall-clock end of each ban, by limit and key */
    private record Batch(SortedMap<String, SortedMap<String, Long>> untilMillis) {
        List<Ban> toBans() {
            List<Ban> bans = new ArrayList<>();
            untilMillis.forEach((limit, keys) ->
                    keys.forEach((key, until) -> bans.add(new Ban(limit, GlobalLimit.key(key), until))));
            return bans;
        }
    }

    private record Ban(String limit, long key, long untilMillis) {}

    private final Store store;
    private final GlobalLimits limits;
    private final LongSupplier nanoTime;
    private final InstantSource clock;

    /** When the last ban of each known batch ends, by the batch's key. */
    private final Map<Bytes, Long> endMillis = new TreeMap<>();

    private long lastRead;
    private Set<String> readFor = Set.of();
    private long dueNanos;

    BanSync(Store store, GlobalLimits limits, LongSupplier nanoTime, InstantSource clock) {
        this.store = store;
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.clock = clock;
        dueNanos = nanoTime.getAsLong();
    }

    /** Publishes this node's new bans. */
    void announce() {
        long nowNanos = nanoTime.getAsLong();
        SortedMap<String, SortedMap<Long, Long>> bans = limits.unannouncedBans(nowNanos);
        if (bans.isEmpty() || nowNanos - dueNanos < 0) {
            return;
        }
        dueNanos = nowNanos + PACE_NANOS;
        long nowMillis = clock.millis();
        var batch = new Batch(new TreeMap<>());
        bans.forEach((limit, keys) -> keys.forEach((key, leftNanos) -> batch.untilMillis
                .computeIfAbsent(limit, _ -> new TreeMap<>())
                .put(GlobalLimit.text(key), nowMillis + TimeUnit.NANOSECONDS.toMillis(leftNanos))));
        List<Bytes> ended = endMillis.entrySet().stream()
                .filter(entry -> entry.getValue() < nowMillis)
                .map(Map.Entry::getKey)
                .limit(PAGE)
                .toList();
        store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            long number = 1
                    + transaction
                            .get(Bytes.of(ROOT))
                            .map(last -> parse(last, value -> Long.parseLong(value.text())))
                            .orElse(0L);
            transaction.put(Bytes.of(ROOT), Bytes.of(Long.toString(number)));
            transaction.put(key(number), Bytes.of(Json.line(batch)));
            ended.forEach(transaction::delete);
            return number;
        });
        ended.forEach(endMillis::remove);
        limits.bans()
                .forEach((limit, its) -> its.announced(
                        bans.getOrDefault(limit, Collections.emptySortedMap()).keySet()));
    }

    /** Adopts the bans that have been published since the last call. */
    void read() {
        SortedMap<String, KeyBans> bans = limits.bans();
        if (!readFor.containsAll(bans.keySet())) {
            lastRead = 0;
        }
        readFor = bans.keySet();
        boolean hasMore = !bans.isEmpty();
        while (hasMore) {
            long before = lastRead;
            List<KeyValue> page = store.range(new KeyRange(key(lastRead + 1), BATCHES.to()), PAGE);
            page.forEach(batch -> adopt(batch, bans));
            hasMore = page.size() == PAGE && lastRead > before;
        }
    }

    private void adopt(KeyValue stored, Map<String, KeyBans> bans) {
        Matcher number = BATCH_KEY.matcher(stored.key().text());
        if (!number.matches()) {
            return;
        }
        // Advanced first, so that an unparsable batch fails one read, and holds up neither later bans nor the divider.
        lastRead = Long.parseLong(number.group(1));
        long nowMillis = clock.millis();
        // Another release may be able to read the batch, so an unparsable one is kept for as long as a ban can last.
        long longestNanos = bans.values().stream()
                .mapToLong(its -> its.policy().nanos())
                .max()
                .orElse(0);
        endMillis.put(stored.key(), nowMillis + TimeUnit.NANOSECONDS.toMillis(longestNanos));
        List<Ban> parsed =
                parse(stored, value -> Json.read(value.toArray(), Batch.class).toBans());
        endMillis.put(
                stored.key(), parsed.stream().mapToLong(Ban::untilMillis).max().orElse(0));
        for (Ban ban : parsed) {
            KeyBans its = bans.get(ban.limit);
            if (its != null) {
                // A wrong wall clock must not make a ban longer than configured.
                long leftNanos = Math.min(
                        TimeUnit.MILLISECONDS.toNanos(ban.untilMillis - nowMillis),
                        its.policy().nanos());
                its.adopt(ban.key, leftNanos, nanoTime.getAsLong());
            }
        }
    }

    private static Bytes key(long number) {
        return Bytes.of(String.format(Locale.ROOT, "%s/%019d", ROOT, number));
    }
}
