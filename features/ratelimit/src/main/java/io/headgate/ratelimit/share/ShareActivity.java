package io.headgate.ratelimit.share;

import io.headgate.limit.KeyBans;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A node's report on one global rate limit, in addition to its demand: busy and quiet keys, saved tokens and tallies
 * for bans.
 *
 * @param busy the keys that are sending a run of requests to this node now; if not negotiated, of rejected ones
 * @param quiet the keys that have stopped sending, although their mean rate has not fallen yet
 * @param hasSavings whether the node has tokens with which to fill a larger share: saved ones, or those that its
 *     buckets have kept without a lease
 * @param tallies its contributions to audits, by key
 */
public record ShareActivity(
        SortedSet<String> busy, SortedSet<String> quiet, boolean hasSavings, SortedMap<String, KeyBans.Tally> tallies) {
    static final ShareActivity NONE = new ShareActivity(
            Collections.emptySortedSet(), Collections.emptySortedSet(), false, Collections.emptySortedMap());
}
