package io.headgate.delivery.engine;

import static io.headgate.delivery.engine.EngineContext.NEVER;
import static io.headgate.delivery.engine.EngineContext.SECOND;

import io.headgate.base.ErrorText;
import io.headgate.configuration.delivery.SubscriptionConfig;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.DeliveryNotice;
import io.headgate.delivery.model.OversizedEventException;
import io.headgate.delivery.model.ResolvedSubscription;
import io.headgate.delivery.model.SubscriberReport;
import io.headgate.delivery.policy.AttemptBucket;
import io.headgate.delivery.policy.SubscriberPace;
import io.headgate.events.EventCommand;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.SenderShare;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionEntry.Pause;
import io.headgate.store.Unavailable;
import java.util.List;

/** Starts the attempts of one subscription, as its lease, share and pace allow, and reacts to their results. */
final class AttemptScheduler {
    private static final int GONE = 410;

    /** The time that a pause after a 410 has to reach this sender. If it does not, the next 410 repeats it. */
    private static final long GONE_NANOS = 5 * SECOND;

    private static final long DEAD_LETTER_NOTICE_NANOS = 60 * SECOND;

    /** Consumers read this far ahead, so that no token is lost while the store is being read. */
    private static final double READ_AHEAD_SECONDS = 0.5;

    private static final int MAX_READ_AHEAD = 2_048;

    private final SenderSession session;
    private final EngineContext context;
    private final SubscriptionSender subscription;
    private final SubscriptionShare share;
    private final SubscriberPace pace;
    private final AttemptBucket bucket = new AttemptBucket();
    private ResolvedSubscription settings;
    private int inFlight;
    private int turn;
    private boolean wasDown;
    private boolean wasSearching;
    private boolean isReportedDown;
    private boolean isPausing;
    private String lastError = "";
    private long unreportedDeadLetters;
    private long deadLetterNoticeNanos;

    AttemptScheduler(
            SenderSession session,
            SubscriptionSender subscription,
            SubscriptionShare share,
            ResolvedSubscription settings) {
        this.session = session;
        this.subscription = subscription;
        this.share = share;
        this.settings = settings;
        context = session.context;
        pace = new SubscriberPace(config().pace(), config().ratePerSecond(), context.nowNanos);
    }

    SubscriptionConfig config() {
        return settings.config();
    }

    int inFlight() {
        return inFlight;
    }

    /** Returns whether the subscriber gets only probes. */
    boolean isDown() {
        return pace.isDown();
    }

    boolean isSearching() {
        return pace.isSearching();
    }

    boolean mayEndSchedule() {
        return pace.mayEndSchedule(context.nowNanos);
    }

    boolean hasSucceeded() {
        return pace.hasSucceeded();
    }

    /** Returns the number of events that each consumer should have ready. */
    int readAhead() {
        if (context.nowNanos < pace.notBeforeNanos()) {
            return 0;
        }
        return pace.isDown() ? 1 : (int) Math.clamp(ratePerSecond() * READ_AHEAD_SECONDS, 2, MAX_READ_AHEAD);
    }

    SubscriberReport report() {
        return new SubscriberReport(pace.mode(context.nowNanos), ratePerSecond(), lastError);
    }

    void configure(ResolvedSubscription settings) {
        if (!settings.equals(this.settings)) {
            this.settings = settings;
            pace.reconfigure(config().pace(), config().ratePerSecond());
        }
    }

    /** Applies the current share and pace to the bucket. */
    void limit() {
        SenderShare usable = share.usable();
        int burst = Math.min(usable.burst(), config().burst());
        // The pace spaces probes, so the bucket must only not exceed the share then.
        double part = pace.isDown() ? 1 : pace.part();
        double pacedBurst = Math.min(burst, Math.max(pace.isDown() ? 1 : 2, burst * pace.part()));
        bucket.limit(sharePerSecond() * part, pacedBurst, context.nowNanos);
    }

    void countDeadLetter() {
        context.deadLetters++;
        unreportedDeadLetters++;
    }

    void run(List<PartitionConsumer> consumers) {
        pace.advance(context.nowNanos);
        pace.allowSearch(consumers.stream().noneMatch(PartitionConsumer::hasManyCopies));
        limit();
        if (wasDown != pace.isDown() || wasSearching != pace.isSearching()) {
            wasDown = pace.isDown();
            wasSearching = pace.isSearching();
            consumers.forEach(PartitionConsumer::changeHealth);
        }
        reportHealth();
        consumers.forEach(PartitionConsumer::fill);
        // Consumers take turns. The loop ends when none has an event, or a limit is reached.
        for (int idle = 0; idle < consumers.size(); ) {
            PartitionConsumer consumer = consumers.get(turn % consumers.size());
            if (!consumer.hasReady()) {
                idle++;
            } else if (mayStart()) {
                idle = 0;
                start(consumer);
                consumer.fill();
            } else {
                break;
            }
            turn = (turn + 1) % consumers.size();
        }
        consumers.forEach(PartitionConsumer::finishRun);
        reportDeadLetters();
        subscription.wakeAt(pace.periodEndNanos());
        subscription.wakeAt(context.nowNanos < pace.notBeforeNanos() ? pace.notBeforeNanos() : NEVER);
    }

    private boolean mayStart() {
        if (!session.lease.isValid()) {
            session.wakeAfterSync(subscription);
            return false;
        }
        if (inFlight >= Math.min(share.usable().concurrency(), config().concurrency())
                || context.nowNanos < pace.notBeforeNanos()) {
            return false;
        }
        long waitNanos = bucket.waitNanos(context.nowNanos);
        if (waitNanos > 0 && waitNanos < NEVER - context.nowNanos) {
            subscription.wakeAt(context.nowNanos + waitNanos);
        }
        return waitNanos == 0;
    }

    private void start(PartitionConsumer consumer) {
        OpenDelivery delivery = consumer.startNext();
        SubscriberPace.AttemptKind kind = pace.start(delivery.failures > 0, context.nowNanos);
        bucket.take();
        share.countAttempt();
        inFlight++;
        context.inFlight++;
        context.attempts++;
        context.<AttemptResult>request(
                number -> consumer.effectOf(new EngineEffect.Send(
                        number, subscription.id(), settings, consumer.idOf(delivery), delivery.event.event())),
                result -> finish(consumer, delivery, kind, result),
                failure -> fail(consumer, delivery, kind, failure));
    }

    private void fail(
            PartitionConsumer consumer, OpenDelivery delivery, SubscriberPace.AttemptKind kind, Throwable failure) {
        if (failure instanceof OversizedEventException) {
            countEnd();
            lastError = ErrorText.of(failure);
            consumer.reject(delivery, lastError);
        } else {
            // Only the read of an omitted body fails like a store, and the subscriber has no part in that.
            boolean isUnread = failure instanceof Unavailable || failure instanceof EventStoreRejection;
            finish(
                    consumer,
                    delivery,
                    kind,
                    isUnread ? AttemptResult.NOT_SENT : new AttemptResult(0, 0, ErrorText.of(failure)));
        }
    }

    private void countEnd() {
        inFlight--;
        context.inFlight--;
        subscription.wake();
    }

    private void finish(
            PartitionConsumer consumer, OpenDelivery delivery, SubscriberPace.AttemptKind kind, AttemptResult result) {
        countEnd();
        if (!result.wasSent()) {
            consumer.putBack(delivery);
            return;
        }
        if (result.isSuccess()) {
            context.successes++;
        } else {
            context.failures++;
            // A response body is for admins only, and reports are not.
            lastError = result.status() == 0 ? result.detail() : "status " + result.status();
        }
        pace.record(kind, result, context.nowNanos);
        if (result.status() == GONE) {
            pause();
        }
        consumer.finish(delivery, result);
    }

    private void reportHealth() {
        if (!isReportedDown && pace.hasFailedProbe()) {
            isReportedDown = true;
            notice(
                    DeliveryNotice.Kind.SUBSCRIBER_DOWN,
                    "is down (" + lastError + "), and gets "
                            + (pace.isSearching() ? "a part of its rate until an event succeeds." : "only probes."));
        } else if (isReportedDown && !pace.isDown() && !pace.isSearching()) {
            isReportedDown = false;
            notice(DeliveryNotice.Kind.SUBSCRIBER_BACK, "is back, and its rate is recovering.");
        }
    }

    private void pause() {
        pace.holdUntil(context.nowNanos + GONE_NANOS);
        SubscriptionEntry entry = subscription.entry();
        if (isPausing || entry.isPaused()) {
            return;
        }
        isPausing = true;
        context.submit(
                new EventCommand.UpdateSubscription(entry.id(), entry.version(), entry.settings(), Pause.BY_SUBSCRIBER),
                _ -> {
                    isPausing = false;
                    notice(DeliveryNotice.Kind.SUBSCRIBER_GONE, "has responded with 410 Gone, and is paused.");
                },
                _ -> isPausing = false);
    }

    private void reportDeadLetters() {
        if (unreportedDeadLetters > 0 && context.nowNanos < deadLetterNoticeNanos) {
            subscription.wakeAt(deadLetterNoticeNanos);
        } else if (unreportedDeadLetters > 0) {
            String count =
                    unreportedDeadLetters == 1 ? "a new dead letter" : unreportedDeadLetters + " new dead letters";
            notice(DeliveryNotice.Kind.DEAD_LETTERS, "has " + count + ".");
            unreportedDeadLetters = 0;
            deadLetterNoticeNanos = context.nowNanos + DEAD_LETTER_NOTICE_NANOS;
        }
    }

    private void notice(DeliveryNotice.Kind kind, String predicate) {
        String name = subscription.entry().name();
        context.report(kind, name, "Subscription " + name + " " + predicate);
    }

    private double sharePerSecond() {
        return config().ratePerSecond() * share.usable().ratePpm() / SenderShare.FULL_RATE;
    }

    private double ratePerSecond() {
        return sharePerSecond() * pace.part();
    }
}
