package io.headgate.events.machine;

import static io.headgate.events.DeliveryState.DEAD;
import static io.headgate.events.DeliveryState.DELIVERED;
import static io.headgate.events.DeliveryState.WAITING;
import static io.headgate.events.machine.EventFixtures.TOTAL;
import static io.headgate.events.machine.EventFixtures.assertRejected;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.subsets;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.ConsumerCommit;
import io.headgate.events.ConsumerId;
import io.headgate.events.ConsumerState;
import io.headgate.events.DeliveryEntry;
import io.headgate.events.DeliveryState;
import io.headgate.events.DeliveryUpdate;
import io.headgate.events.EventCommand;
import io.headgate.events.EventPosition;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.Publication;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.PublicationOutcome.Receipt;
import io.headgate.events.RecordedAttempt;
import io.headgate.events.SenderEntry;
import io.headgate.events.SenderShare;
import io.headgate.events.ShareHolding;
import io.headgate.events.StoredEvent;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.SubscriptionProgress;
import io.headgate.events.SyncResult;
import io.headgate.events.WaitingKey;
import io.headgate.property.Invariant;
import io.headgate.property.Rule;
import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Drives a store with an embedded and an external topic, and compares it with plain collections that never reclaim. */
final class EventStoreModel {
    private static final List<Integer> PARTITIONS = List.of(0, 1);
    private static final int MANY = 1_000;

    private record Delivery(DeliveryState state, long key, long dueMillis, long changedMillis) {}

    private record Remembered(long fingerprint, Receipt receipt) {}

    private record Topic(long id, String name, boolean isEmbedded, List<List<StoredEvent>> log) {}

    private static final class Sender {
        final long id;
        long sequence;
        long renewals;
        boolean isRegistered = true;
        EventCommand.@Nullable Sync last;
        List<ConsumerId> lastRejected = List.of();

        Sender(long id) {
            this.id = id;
        }
    }

    private static final class Consumer {
        final ConsumerId id;
        final List<StoredEvent> log;
        final NavigableMap<Long, Delivery> open = new TreeMap<>();
        long cursor;
        long generation;

        @Nullable
        Sender holder;

        Consumer(ConsumerId id, List<StoredEvent> log) {
            this.id = id;
            this.log = log;
            cursor = log.size();
        }

        List<Long> offsets(DeliveryState state) {
            return open.keySet().stream()
                    .filter(offset -> at(offset).state == state)
                    .toList();
        }

        Delivery at(long offset) {
            return requireNonNull(open.get(offset));
        }
    }

    private static final class Subscription {
        final long id;
        final Topic topic;
        final List<Consumer> consumers = new ArrayList<>();
        final Map<Sender, SenderShare> shares = new HashMap<>();

        /** Events that were appended since its creation, or are to be read again. */
        long offered;

        /** Events that were filtered out, and deliveries that were discarded, dropped or have expired. */
        long skipped;

        Subscription(long id, Topic topic) {
            this.id = id;
            this.topic = topic;
            PARTITIONS.forEach(index -> consumers.add(new Consumer(new ConsumerId(id, index), topic.log.get(index))));
        }
    }

    private final EventFixtures fixtures = new EventFixtures();
    private final EventStorePair store = fixtures.store;
    private final List<Topic> topics = new ArrayList<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();
    private final Map<Bytes, Remembered> keys = new HashMap<>();
    private int names;

    EventStoreModel(TestCase tc) {
        fixtures.quotaBytes = tc.draw(sampledFrom(1L << 30, 6_000L, 3_000L), "quota");
        fixtures.configure(List.of(EventFixtures.embedded("own", 2), EventFixtures.external("kafka")));
        for (String name : List.of("own", "kafka")) {
            List<List<StoredEvent>> log = List.of(new ArrayList<>(), new ArrayList<>());
            topics.add(new Topic(fixtures.topic(name).id(), name, name.equals("own"), log));
        }
        store.apply(new EventCommand.ReportEnds(topics.getLast().id, List.of(0L, 0L)));
        join();
        for (Topic topic : List.of(topics.getFirst(), topics.getFirst(), topics.getLast())) {
            claim(senders.getFirst(), subscribe(topic), PARTITIONS, TOTAL);
        }
    }

    @Rule
    void subscribe(TestCase tc) {
        subscribe(tc.draw(sampledFrom(topics)));
    }

    private Subscription subscribe(Topic topic) {
        subscriptions.add(
                new Subscription(fixtures.create("s" + names++, topic.name).id(), topic));
        return subscriptions.getLast();
    }

    @Rule
    void unsubscribe(TestCase tc) {
        tc.assume(subscriptions.size() > 1);
        Subscription subscription = subscription(tc);
        long undelivered = subscription.consumers.stream()
                .mapToLong(consumer -> consumer.log.size() - consumer.cursor + consumer.open.size())
                .sum();
        if (undelivered > 0) {
            assertRejected(
                    Reason.HAS_BACKLOG,
                    "(" + undelivered + ")",
                    () -> store.apply(new EventCommand.RemoveSubscription(subscription.id, false)));
        }
        assertThat(store.apply(new EventCommand.RemoveSubscription(subscription.id, undelivered > 0)))
                .isEqualTo(undelivered);
        subscriptions.remove(subscription);
    }

    @Rule
    void append(TestCase tc) {
        Topic topic = topics.getFirst();
        List<Publication.Item> items = IntStream.range(0, tc.draw(integers(1, 6)))
                .mapToObj(_ -> new Publication.Item(
                        tc.draw(longs(-1, 1)),
                        Bytes.of(tc.draw(sampledFrom("", "", "", "a", "b", "c"))),
                        tc.draw(booleans(0.1)) ? 1 : 0,
                        Bytes.of(names++ + "x".repeat(tc.draw(integers(0, 200))))))
                .toList();
        keys.values().removeIf(key -> key.receipt.timeMillis() + EventFixtures.WINDOW.toMillis() <= store.nowMillis);
        PublicationOutcome outcome = fixtures.publish(topic.name, items);
        forgetExpiredDeadLetters();
        if (outcome instanceof PublicationOutcome.QuotaFull) {
            assertThat(store.apply(new EventCommand.Reclaim()).count())
                    .as("left to reclaim")
                    .isZero();
            assertThat(store.usedBytes()).isGreaterThan(fixtures.quotaBytes - 400L * items.size());
        } else {
            assertThat(outcome).isEqualTo(accept(topic, items));
        }
    }

    private PublicationOutcome accept(Topic topic, List<Publication.Item> items) {
        Map<Bytes, Long> fingerprints = new HashMap<>();
        keys.forEach((key, remembered) -> fingerprints.put(key, remembered.fingerprint));
        for (int i = 0; i < items.size(); i++) {
            Publication.Item item = items.get(i);
            if (!item.idempotencyKey().isEmpty()
                    && fingerprints.computeIfAbsent(item.idempotencyKey(), _ -> item.fingerprint())
                            != item.fingerprint()) {
                return new PublicationOutcome.KeyReused(i);
            }
        }
        List<Receipt> receipts = new ArrayList<>();
        for (Publication.Item item : items) {
            Remembered earlier = keys.get(item.idempotencyKey());
            if (earlier != null) {
                receipts.add(new Receipt(earlier.receipt.position(), earlier.receipt.timeMillis(), true));
                continue;
            }
            receipts.add(new Receipt(add(topic, (int) (item.spread() & 1), item.data()), store.nowMillis, false));
            if (!item.idempotencyKey().isEmpty()) {
                keys.put(item.idempotencyKey(), new Remembered(item.fingerprint(), receipts.getLast()));
            }
        }
        return new PublicationOutcome.Accepted(topic.id, receipts);
    }

    private EventPosition add(Topic topic, int partition, Bytes data) {
        List<StoredEvent> log = topic.log.get(partition);
        log.add(new StoredEvent(log.size(), store.nowMillis, data));
        subscriptions.forEach(subscription -> subscription.offered += subscription.topic.id == topic.id ? 1 : 0);
        return new EventPosition(partition, log.size() - 1);
    }

    @Rule
    void produceExternally(TestCase tc) {
        Topic topic = topics.getLast();
        for (int i = tc.draw(integers(1, 6)); i > 0; i--) {
            add(topic, tc.draw(sampledFrom(PARTITIONS)), Bytes.of("k" + names++));
        }
        List<Long> ends = topic.log.stream().map(log -> (long) log.size()).toList();
        assertThat(store.apply(new EventCommand.ReportEnds(topic.id, ends)).ends())
                .isEqualTo(ends);
    }

    @Rule
    void join() {
        var command = new EventCommand.Join("node", senders.size());
        long id = store.apply(command);
        assertThat(store.apply(command)).isEqualTo(id);
        assertThat(senders).allMatch(earlier -> earlier.id < id);
        senders.add(new Sender(id));
    }

    @Rule
    void leave(TestCase tc) {
        Sender sender = sender(tc);
        assertThat(store.apply(new EventCommand.Leave(sender.id))).isEqualTo(sender.isRegistered);
        unregister(sender);
    }

    @Rule
    void expire(TestCase tc) {
        Sender watcher = sender(tc);
        Sender watched = sender(tc);
        long seen = watched.renewals - tc.draw(integers(0, 1));
        if (watcher.isRegistered && watcher.id != watched.id && seen == watched.renewals) {
            unregister(watched);
        }
        sync(watcher, List.of(), List.of(new SenderEntry(watched.id, "node", seen)), List.of());
    }

    private void unregister(Sender sender) {
        sender.isRegistered = false;
        subscriptions.forEach(subscription -> release(sender, subscription));
    }

    private static void release(Sender sender, Subscription subscription) {
        subscription.shares.remove(sender);
        subscription.consumers.stream()
                .filter(each -> sender.equals(each.holder))
                .forEach(each -> each.holder = null);
    }

    @Rule
    void claim(TestCase tc) {
        var wanted = new SenderShare(tc.draw(integers(0, TOTAL.ratePpm())), tc.draw(integers(0, 12)), 7);
        claim(sender(tc), subscription(tc), tc.draw(subsets(PARTITIONS)), wanted);
    }

    private void claim(Sender sender, Subscription subscription, List<Integer> partitions, SenderShare wanted) {
        var claim = new SubscriptionClaim(subscription.id, partitions, wanted, TOTAL, 0, Bytes.EMPTY);
        SyncResult result = sync(sender, List.of(), List.of(), List.of(claim));
        if (result == null) {
            return;
        }
        release(sender, subscription);
        if (!partitions.isEmpty()) {
            var others = subscription.shares.values();
            var granted = new SenderShare(
                    Math.min(
                            wanted.ratePpm(),
                            TOTAL.ratePpm()
                                    - others.stream()
                                            .mapToInt(SenderShare::ratePpm)
                                            .sum()),
                    Math.min(
                            wanted.concurrency(),
                            TOTAL.concurrency()
                                    - others.stream()
                                            .mapToInt(SenderShare::concurrency)
                                            .sum()),
                    Math.min(
                            wanted.burst(),
                            TOTAL.burst()
                                    - others.stream()
                                            .mapToInt(SenderShare::burst)
                                            .sum()));
            subscription.shares.put(sender, granted);
        }
        List<Consumer> held = partitions.stream()
                .map(subscription.consumers::get)
                .filter(each -> each.holder == null)
                .toList();
        held.forEach(consumer -> consumer.holder = sender);
        assertThat(result.grants().getFirst().consumers())
                .map(state ->
                        new ConsumerState(state.partition(), state.generation(), state.cursor(), state.waiting(), 0))
                .containsExactlyInAnyOrderElementsOf(held.stream()
                        .map(each -> new ConsumerState(
                                each.id.partition(),
                                each.generation,
                                each.cursor,
                                each.offsets(WAITING).size(),
                                0))
                        .toList());
    }

    @Rule
    void commitAsAnySender(TestCase tc) {
        Subscription subscription = subscription(tc);
        Consumer consumer = subscription.consumers.get(tc.draw(sampledFrom(PARTITIONS)));
        commit(tc, sender(tc), subscription, consumer, consumer.generation - tc.draw(integers(0, 1)));
    }

    @Rule
    void commitAsHolders(TestCase tc) {
        for (Subscription subscription : subscriptions) {
            for (Consumer consumer : subscription.consumers) {
                if (consumer.holder != null && tc.draw(booleans(0.7))) {
                    commit(tc, consumer.holder, subscription, consumer, consumer.generation);
                }
            }
        }
    }

    private void commit(TestCase tc, Sender sender, Subscription subscription, Consumer consumer, long generation) {
        long cursor = tc.draw(longs(consumer.cursor, consumer.log.size()));
        List<DeliveryUpdate> updates = new ArrayList<>();
        for (long offset = cursor - 1; offset >= 0; offset--) {
            double chance = offset >= consumer.cursor ? 0.8 : consumer.open.containsKey(offset) ? 0.4 : 0.02;
            for (; tc.draw(booleans(chance)); chance /= 4) {
                StoredEvent event = consumer.log.get((int) offset);
                updates.add(new DeliveryUpdate(
                        offset,
                        event.timeMillis(),
                        tc.draw(enums(DeliveryState.class)),
                        tc.draw(sampledFrom(Long.MAX_VALUE, -1L, 0L)),
                        tc.draw(longs(0, 3)),
                        1,
                        List.of(new RecordedAttempt(store.nowMillis, 1, 500, "")),
                        subscription.topic.isEmbedded ? null : event.data()));
            }
        }
        var commit = new ConsumerCommit(consumer.id, generation, cursor, updates, 0);
        SyncResult result = sync(sender, List.of(commit), List.of(), List.of());
        boolean isFenced = !sender.equals(consumer.holder) || generation != consumer.generation;
        if (result != null) {
            assertThat(result.rejected()).isEqualTo(isFenced ? List.of(consumer.id) : List.of());
        }
        if (!isFenced) {
            record(subscription, consumer, commit);
        }
    }

    private void record(Subscription subscription, Consumer consumer, ConsumerCommit commit) {
        List<Long> passed = new ArrayList<>();
        for (DeliveryUpdate update : commit.updates()) {
            Delivery earlier = consumer.open.get(update.offset());
            if (update.offset() >= consumer.cursor && !passed.contains(update.offset())) {
                passed.add(update.offset());
            } else if (earlier == null || earlier.state != WAITING) {
                continue;
            }
            long key = earlier == null ? update.key() : earlier.key;
            consumer.open.put(update.offset(), new Delivery(update.state(), key, update.dueMillis(), store.nowMillis));
            consumer.open.values().removeIf(delivery -> delivery.state == DELIVERED);
        }
        subscription.skipped += commit.cursor() - consumer.cursor - passed.size();
        consumer.cursor = commit.cursor();
    }

    /** Returns null if the sender's lease has ended. */
    private @Nullable SyncResult sync(
            Sender sender, List<ConsumerCommit> commits, List<SenderEntry> expired, List<SubscriptionClaim> claims) {
        var command = new EventCommand.Sync(sender.id, ++sender.sequence, commits, expired, claims);
        if (!sender.isRegistered) {
            assertRejected(Reason.SENDER_EXPIRED, "has ended", () -> store.apply(command));
            return null;
        }
        SyncResult result = store.apply(command);
        sender.renewals++;
        sender.last = command;
        sender.lastRejected = result.rejected();
        assertThat(result.senders())
                .isEqualTo(senders.stream()
                        .filter(each -> each.isRegistered)
                        .map(each -> new SenderEntry(each.id, "node", each.renewals))
                        .toList());
        return result;
    }

    @Rule
    void repeatSync(TestCase tc) {
        Sender sender = sender(tc);
        EventCommand.Sync last = sender.last;
        if (last != null && sender.isRegistered) {
            assertThat(store.apply(last).rejected()).isEqualTo(sender.lastRejected);
            sender.renewals++;
            var older = new EventCommand.Sync(sender.id, last.sequence() - 1, List.of(), List.of(), List.of());
            assertRejected(Reason.INVALID, "sequence", () -> store.apply(older));
        }
    }

    @Rule
    void rewind(TestCase tc) {
        Subscription subscription = subscription(tc);
        List<Long> offsets = List.of(tc.draw(longs(0, 8)), tc.draw(longs(0, 8)));
        for (Consumer consumer : subscription.consumers) {
            long oldest = subscription.topic.isEmbedded ? start(subscription.topic, consumer.id.partition()) : 0;
            long target = Math.min(consumer.cursor, Math.max(oldest, offsets.get(consumer.id.partition())));
            subscription.offered += consumer.cursor - target;
            subscription.skipped += consumer.open.tailMap(target).size();
            consumer.open.tailMap(target).clear();
            consumer.cursor = target;
            consumer.generation++;
        }
        assertThat(store.apply(new EventCommand.Rewind(subscription.id, offsets))
                        .isComplete())
                .isTrue();
    }

    private long start(Topic topic, int partition) {
        return store.read(new EventQuery.ReadEvents(topic.id, partition, 0, 0, 0))
                .start();
    }

    @Rule
    void retryOrDiscardDeadLetters(TestCase tc) {
        Subscription subscription = subscription(tc);
        boolean isRetry = tc.draw(booleans());
        var first = new EventPosition(0, tc.draw(longs(0, 3)));
        var last = new EventPosition(1, tc.draw(longs(0, 9)));
        int count = 0;
        for (Consumer consumer : subscription.consumers) {
            for (long offset : consumer.offsets(DEAD)) {
                if (consumer.id.partition() == 0 ? offset >= first.offset() : offset <= last.offset()) {
                    count++;
                    consumer.open.compute(
                            offset, (_, _) -> isRetry ? new Delivery(WAITING, 0, store.nowMillis, 0) : null);
                }
            }
        }
        subscription.skipped += isRetry ? 0 : count;
        var result = isRetry
                ? store.apply(new EventCommand.RetryDeadLetters(subscription.id, first, last))
                : store.apply(new EventCommand.DiscardDeadLetters(subscription.id, first, last));
        assertThat(result.count()).isEqualTo(count);
    }

    @Rule
    void passTimeAndReclaim(TestCase tc) {
        store.nowMillis += tc.draw(integers(0, 4)) * EventFixtures.RETENTION.toMillis() / 2;
        if (tc.draw(booleans(0.7))) {
            store.reclaim();
            forgetExpiredDeadLetters();
            assertThat(subscriptions.stream()
                            .flatMap(each -> each.consumers.stream())
                            .flatMap(each -> each.open.values().stream()))
                    .noneMatch(this::hasExpired);
            PARTITIONS.forEach(this::checkRetention);
        }
    }

    private void checkRetention(int partition) {
        Topic topic = topics.getFirst();
        long passed = subscriptions.stream()
                .filter(subscription -> subscription.topic.isEmbedded)
                .mapToLong(subscription -> subscription.consumers.get(partition).cursor)
                .min()
                .orElse(Long.MAX_VALUE);
        long expired = topic.log.get(partition).stream()
                .filter(event -> event.timeMillis() + EventFixtures.RETENTION.toMillis() <= store.nowMillis)
                .count();
        long start = start(topic, partition);
        assertThat(start).isGreaterThanOrEqualTo(Math.min(passed, expired));
        if (fixtures.quotaBytes > 1 << 20) {
            assertThat(start).isLessThanOrEqualTo(expired);
        }
    }

    private boolean hasExpired(Delivery delivery) {
        return delivery.state == DEAD
                && delivery.changedMillis + EventFixtures.DEAD_RETENTION.toMillis() <= store.nowMillis;
    }

    private void forgetExpiredDeadLetters() {
        for (Subscription subscription : subscriptions) {
            for (Consumer consumer : subscription.consumers) {
                for (long offset : consumer.offsets(DEAD)) {
                    var find = new EventQuery.FindDelivery(
                            subscription.id, new EventPosition(consumer.id.partition(), offset));
                    if (hasExpired(consumer.at(offset)) && store.read(find).isEmpty()) {
                        consumer.open.remove(offset);
                        subscription.skipped++;
                    }
                }
            }
        }
    }

    @Rule
    void merge() {
        store.merge();
    }

    @Invariant
    void everyEventIsAccountedFor() {
        List<SubscriptionProgress> listed = store.read(new EventQuery.ListProgress(0, MANY));
        assertThat(listed).hasSameSizeAs(subscriptions);
        for (int i = 0; i < listed.size(); i++) {
            SubscriptionProgress progress = listed.get(i);
            Subscription subscription = subscriptions.get(i);
            assertThat(progress.delivered() + subscription.skipped + progress.backlog() + progress.dead())
                    .isEqualTo(subscription.offered);
            assertThat(progress.holdings().stream().map(ShareHolding::share))
                    .containsExactlyInAnyOrderElementsOf(subscription.shares.values());
            assertThat(progress.holdings().stream()
                            .mapToInt(holding -> holding.share().ratePpm())
                            .sum())
                    .isLessThanOrEqualTo(TOTAL.ratePpm());
        }
    }

    @Invariant
    void nothingUndeliveredIsLost() {
        for (Subscription subscription : subscriptions) {
            for (DeliveryState state : List.of(WAITING, DEAD)) {
                var list = new EventQuery.ListDeliveries(subscription.id, state, EventPosition.FIRST, MANY);
                List<EventPosition> positions =
                        store.read(list).stream().map(DeliveryEntry::position).toList();
                assertThat(positions)
                        .isEqualTo(subscription.consumers.stream()
                                .flatMap(each -> each.offsets(state).stream()
                                        .map(offset -> new EventPosition(each.id.partition(), offset)))
                                .toList());
                positions.forEach(at -> assertThat(store.read(new EventQuery.FindEvent(subscription.topic.id, at)))
                        .contains(subscription.topic.log.get(at.partition()).get((int) at.offset())));
            }
            for (Consumer consumer : subscription.topic.isEmbedded ? subscription.consumers : List.<Consumer>of()) {
                var read = new EventQuery.ReadEvents(
                        subscription.topic.id, consumer.id.partition(), consumer.cursor, MANY, 1 << 20);
                assertThat(store.read(read).events())
                        .isEqualTo(consumer.log.subList((int) consumer.cursor, consumer.log.size()));
            }
        }
    }

    @Invariant
    void onlyTheFirstOfEachKeyIsDue() {
        subscriptions.forEach(subscription -> subscription.consumers.forEach(this::checkOrder));
    }

    private void checkOrder(Consumer consumer) {
        Map<Long, List<Long>> queues = new TreeMap<>();
        List<Long> due = new ArrayList<>();
        for (long offset : consumer.offsets(WAITING)) {
            long key = consumer.at(offset).key;
            if (!queues.containsKey(key)) {
                due.add(offset);
            }
            if (key != 0) {
                queues.computeIfAbsent(key, _ -> new ArrayList<>()).add(offset);
            }
        }
        due.sort(Comparator.comparingLong(offset -> consumer.at(offset).dueMillis));
        var readDue = new EventQuery.ReadDue(consumer.id, Long.MIN_VALUE, -1, Long.MAX_VALUE, MANY, 1 << 20);
        assertThat(store.read(readDue).deliveries().stream()
                        .map(each -> each.event().offset())
                        .toList())
                .isEqualTo(due);
        List<WaitingKey> counts = new ArrayList<>();
        queues.forEach((key, offsets) -> {
            counts.add(new WaitingKey(key, offsets.size()));
            assertThat(store.read(new EventQuery.ReadKey(consumer.id, key, -1, MANY, 1 << 20)).stream()
                            .map(each -> each.event().offset())
                            .toList())
                    .isEqualTo(offsets);
        });
        assertThat(store.read(new EventQuery.ListWaitingKeys(consumer.id, Long.MIN_VALUE, MANY)))
                .isEqualTo(counts);
    }

    /** Removes everything, and checks that nothing is left. */
    void finish() {
        store.audit();
        store.withoutEvents().audit();
        subscriptions.forEach(subscription -> store.apply(new EventCommand.RemoveSubscription(subscription.id, true)));
        senders.forEach(sender -> store.apply(new EventCommand.Leave(sender.id)));
        assertThat(fixtures.configure(List.of())).isEmpty();
        store.reclaim();
        assertThat(store.rows()).singleElement().asString().contains("COUNTERS");
        assertThat(store.usedBytes()).isZero();
    }

    private Subscription subscription(TestCase tc) {
        return subscriptions.get(tc.draw(integers(0, subscriptions.size() - 1)));
    }

    private Sender sender(TestCase tc) {
        return senders.get(tc.draw(integers(0, senders.size() - 1)));
    }
}
