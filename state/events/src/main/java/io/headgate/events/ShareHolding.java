package io.headgate.events;

import io.headgate.store.Bytes;

/** The granted claim of a registered sender. {@link SubscriptionClaim} describes the fields. */
public record ShareHolding(long sender, String node, int partitions, SenderShare share, int demandPpm, Bytes report) {}
