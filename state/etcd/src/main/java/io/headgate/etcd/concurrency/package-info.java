/**
 * The queues behind etcd's Lock and Election services. Internal: {@code ConcurrencyServices} connects them to gRPC.
 *
 * <p>A lock or an election is a {@code KeyQueue} of ordinary keys, so it needs no replicated state of its own. A
 * {@code Waiter} adds its key and waits for its turn, and a {@code LeaderObserver} follows the head of a queue. Both
 * are confined to the event loop of their call and reach the store only through its {@code CallStore}.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>The key layout is etcd's</b>, because {@code etcdctl lock} and Go's {@code concurrency} package run the same
 *       protocol on the client side, and must queue together with callers of the services.
 *   <li><b>A waiter watches only its predecessor and its own key</b>, so a release wakes one waiter. An event is only a
 *       signal to read the queue again, which makes a compacted watch harmless.
 * </ul>
 */
@NullMarked
package io.headgate.etcd.concurrency;

import org.jspecify.annotations.NullMarked;
