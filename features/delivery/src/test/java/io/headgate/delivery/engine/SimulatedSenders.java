package io.headgate.delivery.engine;

import io.headgate.delivery.external.TrackedLog;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.DeliveryNotice;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventCodec;
import io.headgate.delivery.model.OversizedEventException;
import io.headgate.delivery.model.ResolvedSubscription;
import io.headgate.delivery.model.SubscriberReport;
import io.headgate.delivery.model.SubscriptionResolver;
import io.headgate.events.DeliveryEntry;
import io.headgate.events.DeliveryState;
import io.headgate.events.EventCommand;
import io.headgate.events.EventPage;
import io.headgate.events.EventPosition;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.Publication;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.StoredEvent;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionEntry.Pause;
import io.headgate.events.SubscriptionLoss;
import io.headgate.events.SubscriptionProgress;
import io.headgate.events.TopicDefinition;
import io.headgate.events.machine.MemoryEventStore;
import io.headgate.store.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Real engines and the real event store, with simulated clocks, network, subscribers and external log. One thread runs
 * it all in virtual time, as a function of the seed. Every attempt passes a {@link DeliveryChecker}.
 *
 * <p>It has a scheduler of its own because most of its tests script a fault and then measure, which the generated plans
 * of {@code io.headgate.simulation} do not allow.
 */
final class SimulatedSenders {
    static final String TOPIC = "orders";

    private static final long EPOCH_MILLIS = 1_767_225_600_000L;
    private static final long MILLISECOND = 1_000_000;
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONG_POLL = Duration.ofSeconds(2);

    final SplittableRandom random;
    final MemoryEventStore store = new MemoryEventStore(this::storeMillis);
    final SimulatedLog log = new SimulatedLog();
    final List<SenderProcess> processes = new ArrayList<>();
    final List<DeliveryNotice> notices = new ArrayList<>();

    /** The probability that a message is lost, and that a Sync arrives a second time. */
    double loss;

    Duration jitter = Duration.ofMillis(2);

    /** How far the wall clock of the store's members is off. */
    long storeErrorMillis;

    /** Whether the external log skips offsets, as transactions and compaction make it. */
    boolean hasGaps = true;

    /** The time that the store takes for a command. */
    Duration writeLatency = Duration.ZERO;

    /** The store as the processes use it, which a test may wrap. */
    EventStore endpoint = new FormattedStore();

    boolean isFormatHeld;
    int logReads;
    int commits;

    private final EventStore formatted = new FormattedStore();
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::nanos).thenComparingLong(Task::number));
    private final Map<String, TestSubscription> subscriptions = new LinkedHashMap<>();
    private final Map<String, DeliveryChecker> checkers = new LinkedHashMap<>();
    private final Map<String, BitSet> retriedOrReplayed = new HashMap<>();
    private final List<Event> events = new ArrayList<>();
    private final List<EventPosition> positions = new ArrayList<>();
    private final TopicDefinition definition;
    private final long topic;

    /** By the number of an external event, the positions in the store at which it has been read. */
    private final Map<Integer, Set<EventPosition>> readAt = new HashMap<>();

    private final boolean isExternal;

    private long nowNanos;
    private long lastTask;

    /** The storage of the topic's events. */
    enum Storage {
        EMBEDDED,
        EXTERNAL
    }

    private record Task(long nanos, long number, Runnable action) {}

    /** @param partitions 0 for an external log that does not exist yet */
    SimulatedSenders(long seed, Storage storage, int partitions, List<TestSubscription> subscribers) {
        random = new SplittableRandom(seed);
        isExternal = storage == Storage.EXTERNAL;
        for (TestSubscription subscription : subscribers) {
            subscriptions.put(subscription.name, subscription);
            checkers.put(
                    subscription.name,
                    new DeliveryChecker(subscription, events, n -> isOrWasDead(subscription, n) || isGone(n)));
        }
        Duration month = Duration.ofDays(30);
        definition = new TopicDefinition(TOPIC, partitions, isExternal ? "log" : "", month, month, month);
        setQuota(1L << 30);
        topic = entry(subscribers.getFirst()).topic();
        log.recreate(partitions);
        if (partitions > 0) {
            reportEnds();
        }
        endWaits();
    }

    static int numberOf(Event event) {
        return event.body().isEmpty() ? -1 : event.body().buffer().getInt();
    }

    long nowNanos() {
        return nowNanos;
    }

    long wallMillis() {
        return EPOCH_MILLIS + nowNanos / MILLISECOND;
    }

    private long storeMillis() {
        return wallMillis() + storeErrorMillis;
    }

    void setQuota(long bytes) {
        store.apply(new EventCommand.Configure(
                1,
                bytes,
                List.of(definition),
                subscriptions.keySet().stream()
                        .map(name -> new SubscriptionDefinition(name, TOPIC))
                        .toList()));
    }

    void after(Duration delay, Runnable action) {
        tasks.add(new Task(nowNanos + delay.toNanos(), ++lastTask, action));
    }

    void run(Duration time) {
        runUntil(time, () -> false);
    }

    /** Runs until a condition holds, which it tests every 100 ms, or until the time is over. Returns the time taken. */
    Duration runUntil(Duration most, BooleanSupplier condition) {
        long beginNanos = nowNanos;
        while (nowNanos - beginNanos < most.toNanos() && !condition.getAsBoolean()) {
            long untilNanos = Math.min(nowNanos + 100 * MILLISECOND, beginNanos + most.toNanos());
            while (tasks.element().nanos <= untilNanos) {
                Task task = tasks.remove();
                nowNanos = task.nanos;
                task.action.run();
            }
            nowNanos = untilNanos;
        }
        return Duration.ofNanos(nowNanos - beginNanos);
    }

    /** Runs for a time, and returns the attempts per second that a subscription has started in it. */
    double measureRate(TestSubscription subscription, Duration time) {
        int before = subscription.attempts.size();
        run(time);
        return (subscription.attempts.size() - before) * 1e9 / time.toNanos();
    }

    SenderProcess start(String node) {
        var process = new SenderProcess(node);
        processes.add(process);
        process.step(new EngineInput.Tick());
        if (isExternal) {
            process.poll();
        }
        return process;
    }

    /** Returns the process that has started a subscription's latest attempt. */
    SenderProcess senderOf(TestSubscription subscription) {
        String node = subscription.attempts.getLast().node();
        return processes.reversed().stream()
                .filter(process -> process.node.equals(node))
                .findFirst()
                .orElseThrow();
    }

    /** Appends an event to the external log as a read returns one that is too large. */
    void publishOversized(String key) {
        var event = new Event("", "", key, "", List.of(new Event.Header(Event.OMITTED, "2000000")), Bytes.EMPTY);
        log.append(0, 0, wallMillis(), EventCodec.encode(event));
    }

    /** Publishes events of one type without keys. */
    void publish(int count) {
        publish(count, _ -> "", _ -> "created");
    }

    /** Publishes events whose keys and types depend on their numbers. A key of digits chooses that partition. */
    void publish(int count, IntFunction<String> keys, IntFunction<String> types) {
        List<Publication.Item> items = new ArrayList<>();
        for (int number = positions.size(); items.size() < count; number++) {
            Bytes body = Bytes.wrap(ByteBuffer.allocate(4).putInt(number).array());
            var event = new Event("", types.apply(number), keys.apply(number), "", List.of(), body);
            events.add(event);
            long spread = event.key().isEmpty() ? number : Long.parseLong(event.key());
            items.add(new Publication.Item(spread, Bytes.EMPTY, 0, EventCodec.encode(event)));
        }
        if (!isExternal) {
            var append = new EventCommand.Append(List.of(new Publication(TOPIC, items)));
            var accepted = (PublicationOutcome.Accepted) store.apply(append).getFirst();
            accepted.receipts().forEach(receipt -> positions.add(receipt.position()));
            return;
        }
        for (Publication.Item item : items) {
            int partition = (int) (item.spread() % log.partitionCount());
            long offset = log.append(partition, hasGaps ? random.nextInt(3) : 0, wallMillis(), item.data());
            positions.add(new EventPosition(partition, offset));
        }
        log.endWaitingReads();
    }

    SubscriptionEntry entry(TestSubscription subscription) {
        return store.read(new EventQuery.FindSubscription(subscription.name)).orElseThrow();
    }

    SubscriptionProgress progress(TestSubscription subscription) {
        return store.read(new EventQuery.ListProgress(entry(subscription).id(), 1))
                .getFirst();
    }

    SubscriberReport report(TestSubscription subscription) {
        return SubscriberReport.decode(
                        progress(subscription).holdings().getFirst().report())
                .orElseThrow();
    }

    /** Returns the state of an event; of one that was read at several positions, the latest. */
    Optional<DeliveryEntry> delivery(TestSubscription subscription, int number) {
        return deliveries(subscription, number).reduce((_, later) -> later);
    }

    private Stream<DeliveryEntry> deliveries(TestSubscription subscription, int number) {
        long id = entry(subscription).id();
        return (isExternal ? readAt.getOrDefault(number, Set.of()).stream() : Stream.of(positions.get(number)))
                .flatMap(position -> store.read(new EventQuery.FindDelivery(id, position)).stream());
    }

    SubscriptionLoss loss(TestSubscription subscription) {
        long id = entry(subscription).id();
        return store.read(new EventQuery.ListLosses(id, 1)).stream()
                .filter(loss -> loss.subscription() == id)
                .findFirst()
                .orElse(new SubscriptionLoss(id, 0, 0));
    }

    void setPaused(TestSubscription subscription, boolean isPaused) {
        SubscriptionEntry entry = entry(subscription);
        store.apply(new EventCommand.UpdateSubscription(
                entry.id(), entry.version(), entry.settings(), isPaused ? Pause.BY_OPERATOR : Pause.NONE));
    }

    void retryDeadLetters(TestSubscription subscription) {
        rememberDeadLetters(subscription);
        store.apply(
                new EventCommand.RetryDeadLetters(entry(subscription).id(), EventPosition.FIRST, EventPosition.LAST));
    }

    /** Replays from an event on, in its partition, and from the same offset in the others. */
    void replay(TestSubscription subscription, int number) {
        rememberDeadLetters(subscription);
        long offset = positions.get(number).offset();
        List<Long> offsets = isExternal
                ? store.read(new EventQuery.ReadLineage(topic)).partitions().stream()
                        .map(partition -> partition.storeOffset(offset))
                        .toList()
                : Collections.nCopies(definition.partitions(), offset);
        store.apply(new EventCommand.Rewind(entry(subscription).id(), offsets));
    }

    /** Gives every process the subscriptions' current settings. */
    void reconfigure() {
        subscriptions.values().forEach(subscription -> {
            double most = processes.stream()
                    .filter(SenderProcess::isRunning)
                    .mapToDouble(process -> process.rateOf(subscription))
                    .reduce(subscription.rate, Math::max);
            checker(subscription).allow(most, nowNanos);
        });
        processes.forEach(process -> process.step(new EngineInput.Reconfigure()));
    }

    int published() {
        return positions.size();
    }

    boolean isDrained() {
        reportEnds();
        return store.read(new EventQuery.ListProgress(0, subscriptions.size())).stream()
                .allMatch(progress -> progress.backlog() == 0);
    }

    /** Checks that each accepted event is acknowledged, waiting or dead, or among those that are unread. */
    void checkNothingIsLost() {
        reportEnds();
        for (TestSubscription subscription : subscriptions.values()) {
            long unread = progress(subscription).unread();
            checker(subscription)
                    .checkNothingIsLost(number -> delivery(subscription, number)
                            .map(delivery -> delivery.state() == DeliveryState.WAITING)
                            .orElse(unread > 0));
        }
    }

    private DeliveryChecker checker(TestSubscription subscription) {
        return Objects.requireNonNull(checkers.get(subscription.name));
    }

    private boolean isOrWasDead(TestSubscription subscription, int number) {
        return retriedOrReplayed.getOrDefault(subscription.name, new BitSet()).get(number)
                || deliveries(subscription, number).anyMatch(delivery -> delivery.state() == DeliveryState.DEAD);
    }

    private boolean isGone(int number) {
        return log.gone.stream().anyMatch(record -> numberOf(EventCodec.decode(record.data())) == number);
    }

    private void rememberDeadLetters(TestSubscription subscription) {
        var list =
                new EventQuery.ListDeliveries(entry(subscription).id(), DeliveryState.DEAD, EventPosition.FIRST, 4_096);
        BitSet dead = retriedOrReplayed.computeIfAbsent(subscription.name, _ -> new BitSet());
        for (DeliveryEntry delivery : store.read(list)) {
            StoredEvent event = store.read(new EventQuery.FindEvent(topic, delivery.position()))
                    .orElseThrow();
            dead.set(numberOf(EventCodec.decode(event.data())));
        }
    }

    /** Has a node that sends nothing report the current ends of an external log. */
    void reportEnds() {
        if (isExternal) {
            var _ = new TrackedLog(topic, formatted, log.new Client(), () -> {})
                    .check(/* isUrgent= */ true, nowNanos, wallMillis());
        }
    }

    private void endWaits() {
        store.endWaits();
        log.endWaitingReads();
        after(LONG_POLL, this::endWaits);
    }

    /** The store as a member presents it, which rejects the commands of format 3 while the format is held. */
    private final class FormattedStore implements EventStore {
        @Override
        public <R> CompletableFuture<R> submit(EventCommand<R> command) {
            return isFormatHeld && command instanceof EventCommand.SinceFormat3
                    ? CompletableFuture.failedFuture(
                            new EventStoreRejection(EventStoreRejection.Reason.UNSUPPORTED, "format 2"))
                    : store.submit(command);
        }

        @Override
        public <R> CompletableFuture<R> query(EventQuery<R> query) {
            return store.query(query);
        }
    }

    private Duration messageDelay() {
        return Duration.ofNanos(MILLISECOND + random.nextLong(jitter.toNanos()));
    }

    /** One process of a node, with its own clocks and its own copy of the configuration. */
    final class SenderProcess {
        final String node;
        final DeliveryEngine engine;

        /** How far the wall clock is off. */
        long wallErrorMillis;

        /** Whether it is cut off from the store and the log. It still reaches the subscribers. */
        boolean isCutOff;

        /** Whether its configuration lacks the subscriptions. */
        boolean isBehind;

        private final Map<String, ResolvedSubscription> settings = new HashMap<>();
        private final List<EngineInput> deferred = new ArrayList<>();
        private final TrackedLog tracked =
                new TrackedLog(topic, formatted, log.new Client(), () -> after(messageDelay(), this::check));
        private double clockRate = 1;
        private long clockSetNanos = nowNanos;

        /** Close to an overflow, which the engine must not notice. */
        private long clockNanos = Long.MAX_VALUE - random.nextLong(10_000 * MILLISECOND);

        private long tickNanos = Long.MAX_VALUE;
        private boolean isFrozen;
        private boolean isKilled;

        private SenderProcess(String node) {
            this.node = node;
            loadSettings();
            engine = new DeliveryEngine(node, this::resolve, random.split(), clockNanos);
        }

        boolean isRunning() {
            return !isKilled && !engine.isStopped();
        }

        void kill() {
            isKilled = true;
        }

        void stop(Duration timeout) {
            step(new EngineInput.Stop(timeout));
        }

        void freeze(Duration time) {
            isFrozen = true;
            after(time, () -> {
                isFrozen = false;
                List<EngineInput> inputs = List.copyOf(deferred);
                deferred.clear();
                inputs.forEach(this::step);
            });
        }

        void setClockRate(double rate) {
            clockNanos = clock();
            clockSetNanos = nowNanos;
            clockRate = rate;
        }

        private void poll() {
            check();
            if (isRunning()) {
                after(Duration.ofSeconds(1), this::poll);
            }
        }

        private void check() {
            if (isRunning() && !isCutOff && !isFrozen) {
                var _ = tracked.check(/* isUrgent= */ false, clock(), wallMillis());
            }
        }

        private CompletableFuture<EventPage> readExternal(EventQuery.ReadEvents read) {
            return tracked.read(read.partition(), read.from(), read.maxEvents(), read.maxBytes())
                    .thenApply(page -> {
                        page.events()
                                .forEach(event -> readAt.computeIfAbsent(
                                                numberOf(EventCodec.decode(event.data())), _ -> new LinkedHashSet<>())
                                        .add(new EventPosition(read.partition(), event.offset())));
                        return page;
                    });
        }

        private long clock() {
            return clockNanos + (long) ((nowNanos - clockSetNanos) * clockRate);
        }

        private void loadSettings() {
            subscriptions.forEach(
                    (name, test) -> settings.put(name, new ResolvedSubscription(test.config(), List.of())));
        }

        private double rateOf(TestSubscription subscription) {
            return Objects.requireNonNull(settings.get(subscription.name))
                    .config()
                    .ratePerSecond();
        }

        private SubscriptionResolver.Result resolve(SubscriptionEntry entry) {
            return isBehind
                    ? new SubscriptionResolver.Result.Unresolved("not in the configuration")
                    : new SubscriptionResolver.Result.Resolved(Objects.requireNonNull(settings.get(entry.name())));
        }

        private void step(EngineInput input) {
            if (!isRunning()) {
                return;
            }
            if (isFrozen) {
                deferred.add(input);
                return;
            }
            if (input instanceof EngineInput.Reconfigure) {
                loadSettings();
            }
            engine.step(input, clock(), wallMillis() + wallErrorMillis).forEach(this::execute);
            long sleepNanos = (long) (Math.min(engine.sleepNanos(clock()), LONG_POLL.toNanos()) / clockRate) + 1;
            // Real timers are late too.
            long atNanos = nowNanos + sleepNanos + MILLISECOND / 10;
            if (atNanos < tickNanos) {
                tickNanos = atNanos;
                after(Duration.ofNanos(atNanos - nowNanos), () -> {
                    if (tickNanos == atNanos) {
                        tickNanos = Long.MAX_VALUE;
                        step(new EngineInput.Tick());
                    }
                });
            }
        }

        private void execute(EngineEffect effect) {
            switch (effect) {
                case EngineEffect.Submit(var request, var command) -> {
                    call(request, writeLatency, () -> endpoint.submit(command));
                    EventCommand<?> plain = command instanceof EventCommand.BriefSync brief ? brief.sync() : command;
                    if (plain instanceof EventCommand.Sync sync) {
                        commits += sync.commits().size();
                        if (random.nextDouble() < loss) {
                            after(Duration.ofMillis(random.nextInt(10_000)), () -> {
                                var _ = store.submit(sync);
                            });
                        }
                    }
                }
                case EngineEffect.Query(var request, var query) -> {
                    logReads += query instanceof EventQuery.ReadEvents ? 1 : 0;
                    call(request, Duration.ZERO, () -> endpoint.query(query));
                }
                case EngineEffect.ReadExternal(var request, var _, var read) ->
                    call(request, Duration.ZERO, () -> readExternal(read));
                case EngineEffect.Send send -> attempt(send);
                case EngineEffect.SendOversized(var _, var send) ->
                    after(
                            messageDelay(),
                            () -> step(
                                    new EngineInput.Failed(send.request(), new OversizedEventException("too large"))));
                case EngineEffect.Release _ -> {}
                case EngineEffect.Notify(var notice) -> notices.add(notice);
            }
        }

        private void call(long request, Duration latency, Supplier<CompletableFuture<?>> server) {
            transmit(request, latency, () -> {
                var _ = server.get()
                        .whenComplete((result, failure) -> transmit(
                                request,
                                Duration.ZERO,
                                () -> step(
                                        failure == null
                                                ? new EngineInput.Completed(request, result)
                                                : new EngineInput.Failed(request, failure))));
            });
        }

        private void transmit(long request, Duration latency, Runnable arrival) {
            if (isCutOff || random.nextDouble() < loss) {
                after(STORE_TIMEOUT, () -> step(new EngineInput.Failed(request, new RuntimeException("timeout"))));
            } else {
                after(messageDelay().plus(latency), arrival);
            }
        }

        private void attempt(EngineEffect.Send send) {
            TestSubscription subscription = Objects.requireNonNull(
                    subscriptions.get(send.settings().config().name()));
            int number = numberOf(send.event());
            checker(subscription).started(number, send.event(), nowNanos);
            subscription.attempts.add(new TestSubscription.Attempt(nowNanos, node, number));
            subscription.mostInFlight = Math.max(subscription.mostInFlight, ++subscription.inFlight);
            Duration timeout = send.settings().config().timeout();
            Duration latency = subscription.latency.apply(send.event());
            boolean isInTime = latency.compareTo(timeout) < 0;
            after(isInTime ? latency : timeout, () -> {
                AttemptResult result =
                        isInTime ? subscription.response.apply(send.event()) : new AttemptResult(0, 0, "timeout");
                if (result.isSuccess()) {
                    subscription.acknowledged.set(number);
                }
                subscription.inFlight--;
                step(new EngineInput.Completed(send.request(), result));
            });
        }
    }
}
