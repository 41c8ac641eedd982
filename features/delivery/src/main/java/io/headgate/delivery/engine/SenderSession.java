package io.headgate.delivery.engine;

import static io.headgate.delivery.engine.EngineContext.MILLISECOND;
import static io.headgate.delivery.engine.EngineContext.SECOND;

import io.headgate.delivery.model.DeliveryNotice;
import io.headgate.delivery.model.SubscriptionResolver;
import io.headgate.events.CatalogChanges;
import io.headgate.events.ConsumerCommit;
import io.headgate.events.ConsumerId;
import io.headgate.events.EventActivity;
import io.headgate.events.EventClock;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.SenderEntry;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SyncResult;
import io.headgate.events.TopicEntry;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Everything that a sender knows and holds under one lease. It is discarded when the lease ends. */
final class SenderSession {
    private static final long RETRY_NANOS = 500 * MILLISECOND;

    /** Keeps a store that does not delay an empty result from being polled in a loop. */
    private static final long EMPTY_POLL_NANOS = 20 * MILLISECOND;

    private static final long RECLAIM_NANOS = 5 * SECOND;

    private static final long CLOCK_NANOS = 10 * SECOND;

    /** One member with a wrong clock makes the store's clock skip again and again. */
    private static final long GAP_NOTICE_NANOS = 600 * SECOND;

    /** The time that a stop allows for the last commits and Leave. */
    private static final long LEAVE_NANOS = 3 * SECOND;

    final EngineContext context;
    final String node;
    final SubscriptionResolver resolver;
    final SenderLease lease;
    final DeliveryMemory memory = new DeliveryMemory();
    final EventCache cache = new EventCache();

    private final Map<Long, TopicEntry> topics = new HashMap<>();
    private final Map<Long, SubscriptionSender> subscriptions = new LinkedHashMap<>();
    private final Map<PartitionFeed.Id, PartitionFeed> feeds = new HashMap<>();
    private final SequencedSet<SubscriptionSender> woken = new LinkedHashSet<>();
    private final SequencedSet<SubscriptionSender> awaitingSync = new LinkedHashSet<>();
    private final SequencedSet<SubscriptionSender> claiming = new LinkedHashSet<>();
    private final SequencedSet<PartitionConsumer> committing = new LinkedHashSet<>();
    private final Set<SubscriptionSender> holding = new HashSet<>();
    private final EngineContext.Wakeup catalogWakeup;
    private final EngineContext.Wakeup reclaimWakeup;
    private final EngineContext.Wakeup clockWakeup;

    /** The highest sender id of each node. A lower one belongs to a process that is being replaced, or has crashed. */
    private Map<String, Long> nodes = Map.of();

    private long catalogVersion;
    private boolean isCatalogCurrent;
    private long activityCounter;
    private int clockSetbacks;
    private long gapNoticeNanos;

    /** Nothing is sent before, because events that only look old would become dead letters. */
    private boolean isClockKnown;

    private boolean isOldestSender;
    private boolean isStoreFull;
    private boolean isStopping;
    private boolean isOutOfTime;

    SenderSession(EngineContext context, String node, SubscriptionResolver resolver) {
        this.context = context;
        this.node = node;
        this.resolver = resolver;
        lease = new SenderLease(context, node, this::fill, this::synced);
        catalogWakeup = context.wakeup(this::followCatalog);
        catalogWakeup.within(0);
        reclaimWakeup = context.wakeup(this::reclaim);
        reclaimWakeup.within(RECLAIM_NANOS);
        clockWakeup = context.wakeup(this::followClock);
        clockWakeup.within(0);
    }

    /** Returns the nodes to assign subscriptions to; none if this sender is to hold nothing. */
    Set<String> nodes() {
        return isClockKnown && !isStopping && nodes.getOrDefault(node, 0L) == lease.sender()
                ? nodes.keySet()
                : Set.of();
    }

    @Nullable
    TopicEntry topic(long id) {
        return topics.get(id);
    }

    boolean isStoreFull() {
        return isStoreFull;
    }

    /** Returns whether a stop has given up waiting for attempts in flight. */
    boolean isOutOfTime() {
        return isOutOfTime;
    }

    int heldSubscriptions() {
        return holding.size();
    }

    void setHolding(SubscriptionSender subscription, boolean isHolding) {
        if (isHolding) {
            holding.add(subscription);
        } else if (holding.remove(subscription)) {
            context.emit(new EngineEffect.Release(subscription.id()));
        }
    }

    PartitionFeed feed(TopicEntry topic, int partition) {
        return feeds.computeIfAbsent(
                new PartitionFeed.Id(topic.id(), partition),
                id -> new PartitionFeed(context, cache, topic, partition, () -> feeds.remove(id)));
    }

    void wake(SubscriptionSender subscription) {
        woken.add(subscription);
    }

    void wakeAfterSync(SubscriptionSender subscription) {
        awaitingSync.add(subscription);
    }

    void claimSoon(SubscriptionSender subscription) {
        claiming.add(subscription);
        lease.syncSoon();
    }

    void commitSoon(PartitionConsumer consumer) {
        committing.add(consumer);
        lease.syncSoon();
    }

    void resolveAll() {
        subscriptions.values().forEach(SubscriptionSender::resolveAgain);
    }

    void stop(long timeoutNanos) {
        isStopping = true;
        assignAll();
        context.wakeup(() -> {
                    isOutOfTime = true;
                    assignAll();
                })
                .within(timeoutNanos);
        context.wakeup(lease::end).within(timeoutNanos + LEAVE_NANOS);
    }

    void runWoken() {
        if (clockSetbacks != context.clock.setbacks()) {
            clockSetbacks = context.clock.setbacks();
            woken.addAll(subscriptions.values());
        }
        while (!woken.isEmpty() || memory.wakeNext()) {
            if (!woken.isEmpty()) {
                woken.removeFirst().run();
            }
        }
        if (isStopping && holding.isEmpty()) {
            lease.leave();
        }
    }

    void close() {
        subscriptions.values().forEach(subscription -> setHolding(subscription, /* isHolding= */ false));
    }

    private void assignAll() {
        subscriptions.values().forEach(SubscriptionSender::assign);
    }

    private void fill(SyncBatch batch) {
        // A consumer that does not fit completely queues itself again, behind the others.
        for (int left = committing.size(); left > 0 && batch.hasRoomForCommit(); left--) {
            committing.removeFirst().addCommit(batch);
        }
        while (!claiming.isEmpty() && batch.hasRoomForClaim()) {
            batch.add(claiming.removeFirst().claim());
        }
        if (!batch.hasRoomForCommit() || !batch.hasRoomForClaim()) {
            lease.syncNow();
        }
    }

    private void synced(EventCommand.Sync sync, SyncResult result) {
        isStoreFull = result.isFull();
        Set<ConsumerId> rejected = new HashSet<>(result.rejected());
        for (ConsumerCommit commit : sync.commits()) {
            SubscriptionSender subscription =
                    subscriptions.get(commit.consumer().subscription());
            if (subscription != null) {
                subscription.committed(commit.consumer().partition(), !rejected.contains(commit.consumer()));
            }
        }
        Map<String, Long> live = new TreeMap<>();
        lease.senders().forEach(sender -> live.merge(sender.node(), sender.id(), Math::max));
        isOldestSender = lease.senders().stream().map(SenderEntry::id).allMatch(id -> id >= lease.sender());
        if (!live.equals(nodes)) {
            nodes = live;
            assignAll();
        }
        for (SyncResult.Grant grant : result.grants()) {
            SubscriptionSender subscription = subscriptions.get(grant.subscription());
            if (subscription != null) {
                subscription.granted(grant);
            }
        }
        woken.addAll(awaitingSync);
        awaitingSync.clear();
    }

    private void followCatalog() {
        if (isCatalogCurrent) {
            context.query(
                    new EventQuery.AwaitActivity(activityCounter),
                    this::applyActivity,
                    _ -> catalogWakeup.within(RETRY_NANOS));
        } else {
            context.query(
                    new EventQuery.ReadCatalog(catalogVersion),
                    this::applyCatalog,
                    _ -> catalogWakeup.within(RETRY_NANOS));
        }
    }

    private void applyActivity(EventActivity activity) {
        isCatalogCurrent = activity.catalogVersion() <= catalogVersion;
        if (activity.counter() <= activityCounter) {
            catalogWakeup.within(EMPTY_POLL_NANOS);
            return;
        }
        activityCounter = activity.counter();
        for (TopicEntry topic : activity.topics()) {
            // Activity may come from a member that is behind the catalog.
            TopicEntry known = topics.get(topic.id());
            if (known != null && topic.ends().size() >= known.ends().size()) {
                update(new TopicEntry(topic.id(), known.definition(), topic.ends(), known.isOrphan()));
            }
        }
        followCatalog();
    }

    private void applyCatalog(CatalogChanges changes) {
        catalogVersion = changes.version();
        isCatalogCurrent = !changes.hasMore();
        topics.keySet()
                .retainAll(new HashSet<>(
                        changes.topics().stream().map(TopicEntry::id).toList()));
        changes.topics().forEach(this::update);
        for (SubscriptionEntry entry : changes.changed()) {
            subscriptions
                    .computeIfAbsent(entry.id(), _ -> new SubscriptionSender(this, entry))
                    .update(entry);
        }
        List<Long> remaining = changes.remaining();
        if (remaining != null) {
            Set<Long> removed = new LinkedHashSet<>(subscriptions.keySet());
            remaining.forEach(removed::remove);
            for (long id : removed) {
                subscriptions.computeIfPresent(id, (_, subscription) -> {
                    subscription.close();
                    claiming.remove(subscription);
                    return null;
                });
            }
        }
        followCatalog();
    }

    private void update(TopicEntry topic) {
        TopicEntry known = topics.put(topic.id(), topic);
        for (int partition = 0; partition < topic.ends().size(); partition++) {
            PartitionFeed feed = feeds.get(new PartitionFeed.Id(topic.id(), partition));
            if (feed != null) {
                feed.update(topic);
            }
        }
        if (known != null && known.ends().size() != topic.ends().size()) {
            assignAll();
        }
    }

    private void followClock() {
        context.submit(
                new EventCommand.TrackClock(),
                stored -> {
                    context.wallMillis = context.clock.follow(stored);
                    lease.allowBriefSync();
                    reportGap(stored);
                    knowClock();
                },
                failure -> {
                    if (EventStoreRejection.isUnsupported(failure)) {
                        knowClock();
                    } else {
                        clockWakeup.within(RETRY_NANOS);
                    }
                });
    }

    private void reportGap(EventClock stored) {
        if (stored.gaps().isEmpty() || context.nowNanos < gapNoticeNanos) {
            return;
        }
        EventClock.ClockGap gap = stored.gaps().getLast();
        if (Math.abs(stored.nowMillis() - gap.toMillis()) < EventClock.TOLERANCE_MILLIS) {
            gapNoticeNanos = context.nowNanos + GAP_NOTICE_NANOS;
            context.report(
                    DeliveryNotice.Kind.TIME_SKIPPED,
                    "",
                    "The event store's clock has skipped from " + Instant.ofEpochMilli(gap.fromMillis()) + " to "
                            + Instant.ofEpochMilli(gap.toMillis()) + ". That time counts towards no retention or"
                            + " max-age. Unless delivery was stopped for so long, check the members' clocks.");
        }
    }

    private void knowClock() {
        clockWakeup.within(CLOCK_NANOS);
        if (!isClockKnown) {
            isClockKnown = true;
            assignAll();
        }
    }

    /** One sender is enough to reclaim, and two do no harm. */
    private void reclaim() {
        if (!isOldestSender || isStopping) {
            reclaimWakeup.within(RECLAIM_NANOS);
            return;
        }
        context.submit(
                new EventCommand.Reclaim(),
                step -> reclaimWakeup.within(!step.isComplete() ? 0 : isStoreFull ? SECOND : RECLAIM_NANOS),
                _ -> reclaimWakeup.within(RECLAIM_NANOS));
    }
}
