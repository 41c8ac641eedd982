/**
 * Global rate limits: divides each limit into leased shares, so that every node admits requests from its own buckets
 * without waiting for the store. docs/guides/global-rate-limits.md describes the behaviour, and the TLA+ specification
 * {@code LeasedRates} the protocol.
 *
 * <ul>
 *   <li>{@code GlobalLimit} holds one node's buckets of a limit and measures its demand; {@code GlobalLimits} has all
 *       of a node's limits.
 *   <li>{@code ShareHolder} is the node's state machine. It reports a {@code ShareDemand} and adopts a
 *       {@code ShareGrant}.
 *   <li>{@code ShareDivider} runs on the node with the leader lease and computes the grants, by {@code MaxMinFairness}.
 *       {@code ShareLayout} and {@code YieldedKeys} keep the grants of a large fleet small, and {@code NegotiatedKeys}
 *       selects the keys whose parts may have to change.
 *   <li>{@code ShareSync} and {@code BanSync} do the store I/O, on the thread of {@code ShareFollower}. The divider
 *       follows all reports by a watch, in {@code ShareRecords}.
 * </ul>
 *
 * <p>A node's share is a <i>floor</i>, which it keeps without a lease, and a leased part on top. A leased part moves in
 * two steps: its holder is given less and confirms that, or loses its lease; only then is another node given more. The
 * shares in use therefore never add up to more than the limit.
 */
@NullMarked
package io.headgate.ratelimit.share;

import org.jspecify.annotations.NullMarked;
