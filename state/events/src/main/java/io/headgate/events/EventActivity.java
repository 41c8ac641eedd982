package io.headgate.events;

import java.util.List;

/**
 * The recent changes that senders react to.
 *
 * @param counter rises with each change of end offsets or of the catalog
 * @param topics the topics that have changed, with their end offsets
 */
public record EventActivity(long counter, long catalogVersion, List<TopicEntry> topics) {}
