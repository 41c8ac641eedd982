package io.headgate.events.machine;

import io.headgate.events.ConsumerCommit;
import io.headgate.events.DeliveryUpdate;
import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.ExternalLogReport;
import io.headgate.events.Publication;
import io.headgate.events.SenderShare;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.TopicDefinition;
import io.headgate.store.Bytes;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The checks of a command that need no state: the ranges of its values, and {@link EventLimits}. */
final class EventCommandChecks {
    static final String TOO_MANY_CONSUMERS = "partitions times subscriptions would exceed the store's limit of "
            + EventLimits.MAX_CONSUMERS + " for all topics";

    private EventCommandChecks() {}

    static EventStoreRejection invalid(String message) {
        return new EventStoreRejection(Reason.INVALID, message);
    }

    static void range(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw invalid(name + ": " + value + " (expected: " + min + ".." + max + ")");
        }
    }

    static void check(EventCommand<?> command) {
        switch (command) {
            case EventCommand.Configure configure -> configure(configure);
            case EventCommand.Append append -> append(append.publications());
            case EventCommand.ReportEnds report -> {
                range("partitions", report.ends().size(), 1, EventLimits.MAX_PARTITIONS);
                report.ends().forEach(EventCommandChecks::offset);
            }
            case EventCommand.CreateSubscription create -> {
                subscription(create.definition());
                settings(create.settings());
            }
            case EventCommand.UpdateSubscription update -> settings(update.settings());
            case EventCommand.Rewind rewind -> rewind.offsets().forEach(EventCommandChecks::offset);
            case EventCommand.Join join ->
                range("bytes of a node's name", size(join.node()), 0, EventLimits.MAX_NAME_BYTES);
            case EventCommand.Sync sync -> sync(sync);
            case EventCommand.BriefSync brief -> {
                sync(brief.sync());
                range("watched senders", brief.watched().size(), 0, EventLimits.MAX_SENDERS);
            }
            case EventCommand.TrackLog track -> report(track.report());
            case EventCommand.RecordLoss loss -> offset(loss.until());
            case EventCommand.RemoveSubscription _,
                    EventCommand.AcknowledgeLoss _,
                    EventCommand.TrackClock _,
                    EventCommand.RemoveTopic _,
                    EventCommand.RetryDeadLetters _,
                    EventCommand.DiscardDeadLetters _,
                    EventCommand.Leave _,
                    EventCommand.Reclaim _ -> {}
        }
    }

    private static void configure(EventCommand.Configure configure) {
        range("revision", configure.revision(), 0, Long.MAX_VALUE);
        range("quota", configure.quotaBytes(), 0, Long.MAX_VALUE);
        range("topics", configure.topics().size(), 0, EventLimits.MAX_TOPICS);
        range("subscriptions", configure.subscriptions().size(), 0, EventLimits.MAX_SUBSCRIPTIONS);
        Set<String> topics = new HashSet<>();
        for (TopicDefinition topic : configure.topics()) {
            topic(topic);
            unique("topic", topic.name(), topics);
        }
        Set<String> subscriptions = new HashSet<>();
        for (SubscriptionDefinition subscription : configure.subscriptions()) {
            subscription(subscription);
            unique("subscription", subscription.name(), subscriptions);
            if (!topics.contains(subscription.topic())) {
                throw invalid("subscription " + subscription.name() + ": topic " + subscription.topic()
                        + " (expected: a topic of the same configuration)");
            }
        }
    }

    private static void topic(TopicDefinition topic) {
        name(topic.name());
        String place = "topic " + topic.name() + ": ";
        range(place + "partitions", topic.partitions(), topic.external().isEmpty() ? 1 : 0, EventLimits.MAX_PARTITIONS);
        range(place + "bytes of its external name", size(topic.external()), 0, EventLimits.MAX_EXTERNAL_BYTES);
        for (Duration duration : List.of(topic.retention(), topic.deadLetterRetention(), topic.idempotencyWindow())) {
            range(place + "seconds of a duration", duration.toSeconds(), 0, EventLimits.MAX_DURATION.toSeconds());
        }
    }

    private static void report(ExternalLogReport report) {
        range("bytes of a log's id", size(report.logId()), 0, EventLimits.MAX_LOG_ID_BYTES);
        range("partitions", report.partitions().size(), 1, EventLimits.MAX_PARTITIONS);
        for (ExternalLogReport.PartitionReport partition : report.partitions()) {
            offset(partition.end());
            offset(partition.intactEnd());
            offset(partition.knownEnd());
        }
    }

    private static void subscription(SubscriptionDefinition subscription) {
        name(subscription.name());
        name(subscription.topic());
    }

    private static void append(List<Publication> publications) {
        range("publications", publications.size(), 0, EventLimits.MAX_APPEND_EVENTS);
        long events = 0;
        for (Publication publication : publications) {
            events += publication.items().size();
            for (Publication.Item item : publication.items()) {
                data(item.data());
                range(
                        "bytes of an idempotency key",
                        item.idempotencyKey().size(),
                        0,
                        EventLimits.MAX_IDEMPOTENCY_KEY_BYTES);
            }
        }
        range("events", events, 0, EventLimits.MAX_APPEND_EVENTS);
    }

    private static void sync(EventCommand.Sync sync) {
        range("sequence", sync.sequence(), 1, Long.MAX_VALUE);
        range("commits", sync.commits().size(), 0, EventLimits.MAX_SYNC_ITEMS);
        range("expired senders", sync.expired().size(), 0, EventLimits.MAX_SYNC_ITEMS);
        range("claims", sync.claims().size(), 0, EventLimits.MAX_SYNC_ITEMS);
        commits(sync.commits());
        claims(sync.claims());
    }

    private static void commits(List<ConsumerCommit> commits) {
        long updates = 0;
        long attempts = 0;
        for (ConsumerCommit commit : commits) {
            offset(commit.cursor());
            updates += commit.updates().size();
            for (DeliveryUpdate update : commit.updates()) {
                range("offset of an update", update.offset(), 0, commit.cursor() - 1);
                attempts += update.attempts().size();
                if (update.data() != null) {
                    data(update.data());
                }
            }
        }
        range("updates", updates, 0, EventLimits.MAX_SYNC_UPDATES);
        range("attempts", attempts, 0, EventLimits.MAX_SYNC_ATTEMPTS);
    }

    private static void claims(List<SubscriptionClaim> claims) {
        Set<Long> subscriptions = new HashSet<>();
        long partitions = 0;
        for (SubscriptionClaim claim : claims) {
            unique("claim of subscription", claim.subscription(), subscriptions);
            partitions += claim.partitions().size();
            share(claim.wanted());
            share(claim.total());
            range("bytes of a report", claim.report().size(), 0, EventLimits.MAX_REPORT_BYTES);
        }
        range("claimed partitions", partitions, 0, EventLimits.MAX_SYNC_UPDATES);
    }

    private static void share(SenderShare share) {
        range("millionths of the rate", share.ratePpm(), 0, SenderShare.FULL_RATE);
        range("concurrency", share.concurrency(), 0, Integer.MAX_VALUE);
        range("burst", share.burst(), 0, Integer.MAX_VALUE);
    }

    private static <T> void unique(String kind, T name, Set<T> seen) {
        if (!seen.add(name)) {
            throw invalid(kind + " " + name + ": listed twice (expected: once)");
        }
    }

    private static void name(String name) {
        range("bytes of a name", size(name), 1, EventLimits.MAX_NAME_BYTES);
    }

    private static void settings(Bytes settings) {
        range("bytes of the settings", settings.size(), 0, EventLimits.MAX_SETTINGS_BYTES);
    }

    private static void data(Bytes data) {
        range("bytes of an event", data.size(), 0, EventLimits.MAX_EVENT_BYTES);
    }

    private static void offset(long offset) {
        range("offset", offset, 0, EventLimits.MAX_OFFSET);
    }

    private static int size(String text) {
        return Bytes.of(text).size();
    }
}
