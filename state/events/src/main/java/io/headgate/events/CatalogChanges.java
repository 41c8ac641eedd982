package io.headgate.events;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of topics and subscriptions up to a version.
 *
 * @param hasMore whether there are later changes, which did not fit
 * @param topics all topics
 * @param changed the subscriptions that were created or changed
 * @param remaining the ids of all subscriptions; null unless one was removed
 */
public record CatalogChanges(
        long version,
        boolean hasMore,
        List<TopicEntry> topics,
        List<SubscriptionEntry> changed,
        @Nullable List<Long> remaining) {}
