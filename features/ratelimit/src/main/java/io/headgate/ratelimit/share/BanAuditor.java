package io.headgate.ratelimit.share;

import io.headgate.limit.KeyBans;
import io.headgate.limit.RateShare;
import io.headgate.ratelimit.share.ShareDivider.LimitKey;
import io.headgate.ratelimit.share.ShareDivider.Node;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the keys of a global rate limit that exceed their quota across several nodes together, so that they can be
 * banned. Sans-I/O; confined to the divider's thread.
 *
 * <p>The divider starts an audit for each negotiated key of a limit with bans. A node that receives it reports what the
 * key had used there at that moment, plus what it uses afterwards. All of that lies after the audit's start, however
 * late the messages are. So if the sum exceeds the burst plus the refill since the start, the key has exceeded its
 * quota, and no clock but the divider's is involved.
 */
final class BanAuditor {
    /** The start of each audit, which is also its ID. */
    private final Map<LimitKey, Long> startNanos = new HashMap<>();

    /**
     * Runs the audits of one limit. An audit that finds an offender starts again.
     *
     * @param offenders receives the keys to ban
     * @return the ID of each key's audit
     */
    SortedMap<String, Long> step(
            ShareDivider.Limit limit,
            Set<String> keys,
            Map<String, Node> nodes,
            Set<LimitKey> offenders,
            long nowNanos) {
        KeyBans.Policy policy = limit.ban();
        startNanos.keySet().removeIf(key -> key.limit().equals(limit.name()) && !keys.contains(key.key()));
        SortedMap<String, Long> ids = new TreeMap<>();
        if (policy == null) {
            return ids;
        }
        Map<String, Map<String, KeyBans.Tally>> byKey = tallies(limit.name(), keys, nodes, nowNanos);
        for (String key : keys) {
            var audited = new LimitKey(limit.name(), key);
            long id = start(audited, nowNanos);
            Map<String, KeyBans.Tally> tallies = byKey.getOrDefault(key, Map.of());
            if (isExceeded(limit.quotas().of(GlobalLimit.key(key)), policy, tallies.values(), nowNanos - id)) {
                offenders.add(audited);
                startNanos.put(audited, nowNanos);
            }
            ids.put(key, startNanos.get(audited));
        }
        return ids;
    }

    private long start(LimitKey key, long nowNanos) {
        return startNanos.computeIfAbsent(key, _ -> nowNanos);
    }

    /** Returns the contributions to the running audits, by key and node. */
    private Map<String, Map<String, KeyBans.Tally>> tallies(
            String limit, Set<String> keys, Map<String, Node> nodes, long nowNanos) {
        Map<String, Map<String, KeyBans.Tally>> byKey = new HashMap<>();
        nodes.forEach((name, node) -> node.demand().activity(limit).tallies().forEach((key, tally) -> {
            if (keys.contains(key) && tally.audit() == start(new LimitKey(limit, key), nowNanos)) {
                // The two processes of a handover share one ledger, so only the greater tally counts.
                byKey.computeIfAbsent(key, _ -> new TreeMap<>())
                        .merge(
                                DivisionRound.machine(name),
                                tally,
                                (one, other) -> one.used() > other.used() ? one : other);
            }
        }));
        return byKey;
    }

    /**
     * Returns the audits that a node takes part in: those of the keys that it lists or, if these are many, of the keys
     * that it wants. A missing tally can only prevent a ban.
     */
    static SortedMap<String, Long> select(SortedMap<String, Long> ids, LimitShare share, Set<String> wanted) {
        SortedMap<String, Long> selected = new TreeMap<>();
        for (String key :
                share.keys().size() <= NegotiatedKeys.MIN_KEYS ? share.keys().keySet() : wanted) {
            Long id = ids.get(key);
            if (id != null) {
                selected.put(key, id);
            }
        }
        return selected;
    }

    private static boolean isExceeded(
            RateShare quota, KeyBans.Policy policy, Collection<KeyBans.Tally> tallies, long nanos) {
        double used = tallies.stream().mapToDouble(KeyBans.Tally::used).sum();
        double left = quota.burst() + quota.perSecond() * nanos / 1e9 * (1 + ShareHolder.DRIFT_PPM / 1e6) - used;
        // A rejected request is not a failure and so not counted, but it must have found the quota used up.
        return policy.countsFailures() ? left < 1 && tallies.stream().anyMatch(KeyBans.Tally::isRejected) : left < 0;
    }
}
