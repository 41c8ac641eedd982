package io.headgate.configuration.delivery;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A topic.
 *
 * @param partitions of an embedded topic
 * @param kafka null for an embedded topic
 */
public record TopicConfig(
        String name,
        int partitions,
        int maxEventBytes,
        Duration retention,
        Duration deadLetterRetention,
        Duration idempotencyWindow,
        @Nullable KafkaTopicConfig kafka) {}
