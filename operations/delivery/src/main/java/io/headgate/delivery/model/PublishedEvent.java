package io.headgate.delivery.model;

/**
 * An event on its way into a topic.
 *
 * @param idempotencyKey empty for none
 */
public record PublishedEvent(Event event, String idempotencyKey) {}
