/**
 * How much of something is let through: pure decisions. No thread, no clock, no socket; times are arguments, so every
 * decision can be replayed.
 *
 * <pre>{@code
 * BucketAllowance allowance = BucketAllowance.full(new RateShare(100, 50), nowNanos);   // 100 a second, 50 at once, for each key
 * TokenBuckets clients = new TokenBuckets(allowance, 100_000);                    // shared by all threads
 *
 * long key = hash.begin().add(address).end();                           // hash and claims belong to one thread
 * claims.clear();
 * claims.add(clients, key, 1);
 * if (claims.take(nowNanos) >= 0) {
 *     return refuse(claims.waitNanos());
 * }
 * }</pre>
 *
 * <p>An {@link io.headgate.limit.BucketAllowance} says what each bucket gets, and may be changed at any time; it
 * explains how a change leaves the sum of all nodes' shares within the limit. {@link io.headgate.limit.TokenBuckets}
 * has a bucket for each key, {@link io.headgate.limit.TokenClaims} take from several of them or from none, and a {@link
 * io.headgate.limit.SecretHash} makes the keys.
 *
 * <p>Over any window, a bucket admits at most {@code rate * window + burst}.
 *
 * <p>{@link io.headgate.limit.BucketBalances} reads and moves the {@link io.headgate.limit.TokenAmounts} of all keys at
 * once. {@link io.headgate.limit.KeyBans} bans keys that have exceeded their whole quota.
 *
 * <h2>So many at a time</h2>
 *
 * <p>A {@link io.headgate.limit.ConcurrencyLimit} bounds how many requests are under way, by a number or by what the
 * latency of a pool allows. Where there is too much to do for all, {@link io.headgate.limit.PriorityPolicy} says who
 * goes first.
 *
 * <p>Apart from limits, a {@link io.headgate.limit.DeliveryPace} says how fast to deliver what is tried until it
 * succeeds to a service that may be ill.
 *
 * <h2>A node's share of a limit that several nodes have</h2>
 *
 * <pre>{@code
 * BucketAllowance share = BucketAllowance.empty(nowNanos);             // a node that starts has nothing yet
 * TokenBuckets clients = new TokenBuckets(share, 100_000);
 * share.lease(new RateShare(40, 20), untilNanos, floor, now);  // from here on, until the lease ends: then the floor
 * }</pre>
 */
@NullMarked
package io.headgate.limit;

import org.jspecify.annotations.NullMarked;
