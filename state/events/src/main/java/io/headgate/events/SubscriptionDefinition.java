package io.headgate.events;

/** The name of a subscription, unique among those of both origins, and the name of its topic. */
public record SubscriptionDefinition(String name, String topic) {}
