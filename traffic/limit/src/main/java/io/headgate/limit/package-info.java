/**
 * The algorithms of rate and concurrency limiting. The package uses no thread, clock or socket. Times are arguments, so
 * every decision can be replayed.
 *
 * <h2>Rate limits</h2>
 *
 * <pre>{@code
 * // 100 requests a second with a burst of 50, for each key; shared by all threads
 * BucketAllowance allowance = BucketAllowance.full(new RateShare(100, 50), nowNanos);
 * TokenBuckets clients = new TokenBuckets(allowance, 100_000);
 *
 * // hash and claims belong to one thread
 * long key = hash.begin().add(address).end();
 * claims.clear();
 * claims.add(clients, key, 1);
 * if (claims.take(nowNanos) >= 0) {
 *     return reject(claims.waitNanos());
 * }
 * }</pre>
 *
 * <p>{@code TokenBuckets} holds one bucket per key, and {@code SecretHash} computes the keys. {@code TokenClaims} takes
 * tokens from several buckets or from none. A {@code BucketAllowance} sets the rate and burst of every bucket and can
 * change at any time; its documentation explains how a change keeps the sum of all nodes' shares within the limit. Over
 * any window, a bucket admits at most {@code rate * window + burst}.
 *
 * <p>{@code BucketBalances} reads and moves the {@code TokenAmounts} of all keys at once. {@code KeyBans} bans keys
 * that have exceeded their whole quota.
 *
 * <h2>A node's share of a global limit</h2>
 *
 * <pre>{@code
 * BucketAllowance share = BucketAllowance.empty(nowNanos);     // a starting node has no share yet
 * TokenBuckets clients = new TokenBuckets(share, 100_000);
 * share.lease(new RateShare(40, 20), untilNanos, floor, now);  // until the lease expires, then the floor
 * }</pre>
 *
 * <p>{@code MaxMinFairness} divides a limit among nodes by their demand.
 *
 * <h2>Concurrency limits</h2>
 *
 * <p>A {@code ConcurrencyLimit} bounds the number of requests in flight, by a fixed number or adaptively from a pool's
 * latency. Under overload, {@code PriorityPolicy} decides which requests are admitted first.
 *
 * <h2>Delivery pacing</h2>
 *
 * <p>{@code DeliveryPace} is independent of the limits. It sets the rate of deliveries that are retried until they
 * succeed, to a service that may be unhealthy.
 */
@NullMarked
package io.headgate.limit;

import org.jspecify.annotations.NullMarked;
