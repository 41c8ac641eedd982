package io.headgate.ratelimit.share;

import static java.util.Objects.requireNonNullElse;

import io.headgate.base.Json;
import io.headgate.store.Bytes;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's demand for the global rate limits and the version of its shares that it has confirmed, stored under its
 * lease. Immutable.
 *
 * @param confirmed the version of {@link ShareGrant} that the node has adopted; it uses no older one
 * @param clockMillis the node's monotonic clock at the time of the report, with an arbitrary origin
 * @param wanted the demand, admitted or not, in billionths of the limit's rate, by limit and key. Keys whose demand
 *     fits into the node's default part are omitted.
 * @param activity has an entry for each of the node's global limits. Older releases write neither this nor the rest.
 * @param released the tokens that it gave up when it adopted the confirmed version, by limit
 * @param isStarting whether the process has not had a share yet
 * @param knowsYieldedKeys whether the process obeys {@link LimitShare#yielded}
 */
public record ShareDemand(
        long confirmed,
        long clockMillis,
        SortedMap<String, SortedMap<String, Long>> wanted,
        SortedMap<String, ShareActivity> activity,
        SortedMap<String, TokenTransfer> released,
        Boolean isStarting,
        Boolean knowsYieldedKeys) {
    public ShareDemand {
        activity = requireNonNullElse(activity, Collections.emptySortedMap());
        released = requireNonNullElse(released, Collections.emptySortedMap());
        isStarting = requireNonNullElse(isStarting, false);
        knowsYieldedKeys = requireNonNullElse(knowsYieldedKeys, false);
        SortedMap<String, SortedMap<String, Long>> copy = new TreeMap<>();
        wanted.forEach((limit, keys) -> copy.put(limit, Collections.unmodifiableSortedMap(new TreeMap<>(keys))));
        wanted = Collections.unmodifiableSortedMap(copy);
    }

    static ShareDemand of(Bytes value) {
        ShareDemand demand = Json.read(value.toArray(), ShareDemand.class);
        demand.validate();
        return demand;
    }

    /** Rejects well-formed JSON with values on which a division would fail. */
    private void validate() {
        wanted.values()
                .forEach(keys -> keys.forEach((key, amount) -> {
                    if (amount < 0 || !GlobalLimit.text(GlobalLimit.key(key)).equals(key)) {
                        throw new IllegalArgumentException("invalid demand for key " + key);
                    }
                }));
        for (ShareActivity each : activity.values()) {
            Objects.requireNonNull(each.busy());
            Objects.requireNonNull(each.quiet());
            each.tallies().values().forEach(Objects::requireNonNull);
        }
        released.values().forEach(TokenTransfer::tokens);
    }

    Bytes value() {
        return Bytes.of(Json.line(this));
    }

    ShareActivity activity(String limit) {
        return activity.getOrDefault(limit, ShareActivity.NONE);
    }

    /** Returns the demand for one limit, by key. */
    SortedMap<String, Long> wanted(String limit) {
        return wanted.getOrDefault(limit, Collections.emptySortedMap());
    }
}
