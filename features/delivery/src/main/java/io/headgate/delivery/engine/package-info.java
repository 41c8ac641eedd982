/**
 * The sender of one node, as a state machine without I/O. {@link io.headgate.delivery.engine.DeliveryEngine} is its
 * only entry point, and every class here is confined to the thread that calls it.
 *
 * <h2>Parts</h2>
 *
 * <pre>
 * DeliveryEngine          the steps, and a new SenderSession whenever the store has expired the sender
 *   SenderClock           the wall time, checked against the store's
 *   SenderSession         the catalog, and which subscriptions have commits or claims for the next Sync
 *     SenderLease         Join, Sync and Leave; the lease, and the expiry of other senders
 *       SenderPeers         the other senders, and which of them this one watches
 *     SubscriptionSender  one subscription: its settings, assigned partitions and claims
 *       SubscriptionShare   its share of the limits, by demand
 *       AttemptScheduler    starts attempts as the lease, the share and the pace allow
 *       PartitionConsumer   one partition: what to read, and what becomes of each event
 *         ConsumerWindow      the deliveries in memory, the order of keys, and the updates to commit
 *         WaitingReader       reads waiting deliveries back from the store
 *         RetryVerdict        the next due time of a failed delivery, or its death
 *         LossRecorder        counts what an external log no longer has
 *     PartitionFeed       reads a partition once for all its consumers, through the EventCache
 *     DeliveryMemory      the budget for what all consumers hold
 * </pre>
 *
 * <p>A part never runs another's loop. It wakes the subscription, and the step runs all woken subscriptions after it
 * has handled its input. An idle subscription has no timer, and costs nothing until an event matches its filter.
 *
 * <h2>Guarantees</h2>
 *
 * <p><b>No loss.</b> A committed cursor passes only events that the filter has rejected, or whose state is in the same
 * commit, or that an external log no longer has and the store has counted. Everything else in memory can be dropped at
 * any time, at the price of duplicates.
 *
 * <p><b>Rate.</b> A sender starts attempts only while its lease is valid by its own clock, and the others remove it
 * only after a longer time by theirs. It lowers its limits before it sends the claim that lowers them, and raises them
 * after the grant. The store never grants more than the total, so the buckets in use never add up to more.
 *
 * <p><b>Order.</b> Only the first undelivered event of a key is attempted. A successor follows a success at once,
 * because a crash can only repeat both in order. It follows a dead letter only after the commit, because a crash would
 * revive the dead event behind it. The events of a key also expire in order, so that a dead letter which an operator
 * retries never overtakes an earlier event that has not been finished.
 *
 * <h2>Rejected alternatives</h2>
 *
 * <p>A coordinator that assigns subscriptions, as in Hermes, needs an election and a failover of its own; here the
 * store's check of each claim is enough. Storing every attempt before it starts would double the writes, and would not
 * remove duplicates. Keeping failed events in memory until their retry, as Hermes does, limits the schedule to hours
 * and lets one event hold the cursor.
 */
@NullMarked
package io.headgate.delivery.engine;

import org.jspecify.annotations.NullMarked;
