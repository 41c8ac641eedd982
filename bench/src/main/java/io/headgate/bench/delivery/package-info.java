/**
 * Benchmarks of event delivery: {@code DeliveryBenchmark} compares a node with a pipeline built on Kafka, and {@code
 * LargeDeliveryBenchmark} tests a large backlog and many subscriptions in a small heap.
 *
 * <p>Each {@code DeliverySubject} accepts {@code NumberedEvents} and posts them to the {@code CountingSubscriber},
 * which records each number. The module depends on Netty and the Kafka client for {@code KafkaRelay} alone.
 */
@NullMarked
package io.headgate.bench.delivery;

import org.jspecify.annotations.NullMarked;
