package io.headgate.events;

import java.time.Duration;

/**
 * The configured properties of a topic.
 *
 * @param partitions of an embedded topic. The number never falls, and rises only while no subscription has a backlog,
 *     because it moves ordering keys
 * @param external identifies the log outside the store that holds the events; empty for an embedded topic
 * @param retention how long delivered events and their attempts are kept
 * @param deadLetterRetention how long a dead letter is kept after its last attempt
 * @param idempotencyWindow how long an idempotency key is remembered
 */
public record TopicDefinition(
        String name,
        int partitions,
        String external,
        Duration retention,
        Duration deadLetterRetention,
        Duration idempotencyWindow) {}
