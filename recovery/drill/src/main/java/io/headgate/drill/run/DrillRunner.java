package io.headgate.drill.run;

import io.headgate.base.Attempt;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.drill.plan.RunGuard;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.report.RunRecord;
import io.headgate.drill.run.RunStateMachine.Effect;
import io.headgate.drill.run.RunStateMachine.Input;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.store.AbortedException;
import io.headgate.store.LeaseHold;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.Serial;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes a drill run as the I/O shell around {@link RunStateMachine}. It passes each event to the state machine,
 * writes it to the journal, and then has the {@link StepExecutor} perform the resulting effects. Only one runner is
 * active in the fleet; if it dies, another continues from the journal. Confined to one thread.
 */
public final class DrillRunner {
    /** The name of the turn that runners take, among those of loops. */
    static final String TURN = "drill";

    /** A runner that has died is missed after this. */
    private static final Duration LEASE = Duration.ofSeconds(10);

    private static final Duration STORE_PAUSE = Duration.ofSeconds(1);
    private static final Duration LOOK_PAUSE = Duration.ofSeconds(1);
    private static final Duration GUARD_PAUSE = Duration.ofSeconds(5);

    /** A request for capacity lasts for at least six minutes. */
    private static final Duration RENEWAL_PAUSE = Duration.ofMinutes(1);

    /** For an executor that has its own reasons to give, and for what it has to tidy up. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** Orders of one runner have neighbouring epochs; a journal never has so many lines. */
    private static final int EPOCH_BITS = 20;

    private final Store store;
    private final DrillStore drills;
    private final StepExecutor executor;
    private final String name;
    private final InstantSource clock;
    private final Consumer<String> told;

    /**
     * @param name of this runner; no two that run have the same
     * @param told what happens, a line each, on the thread that runs; must not wait
     */
    public DrillRunner(Store store, StepExecutor executor, String name, InstantSource clock, Consumer<String> told) {
        this.store = store;
        this.drills = new DrillStore(store);
        this.executor = executor;
        this.name = name;
        this.clock = clock;
        this.told = told;
    }

    /** Of an order that follows a line of the journal. The next number is the order's, too. */
    static long epoch(long token, long number) {
        return ((token << EPOCH_BITS) + number) << 1;
    }

    /** Another runner is at work. */
    static final class Busy extends IllegalStateException {
        @Serial
        private static final long serialVersionUID = 1;

        Busy(@Nullable String holder) {
            super((holder == null ? "another runner" : holder)
                    + " is already running a drill. Wait for it to finish, or stop that process and wait "
                    + DurationBounds.format(LEASE) + " for its lease to expire.");
        }
    }

    /** What is done while this runner has its turn. */
    @FunctionalInterface
    public interface Work<T> {
        T with(LeaderLease turn) throws InterruptedException;
    }

    /** Waits until nobody has the turn any more, for as long as it takes to miss a runner that has died. */
    public static void awaitTurn(Store store, Consumer<String> told) throws InterruptedException {
        String holder = LeaderLease.holder(store, TURN);
        if (holder == null) {
            return;
        }
        told.accept("waiting for the lease of " + holder + " to expire");
        Thread waiting = Thread.ofVirtual().name("drill-turn").start(() -> {
            Attempt<Boolean> _ = Attempt.at(() -> {
                LeaderLease.awaitEnd(store, TURN);
                return true;
            });
        });
        try {
            boolean _ = waiting.join(LEASE.plus(STORE_PAUSE));
        } finally {
            waiting.interrupt();
        }
    }

    /**
     * Takes the turn, does that, and gives it back.
     *
     * @throws Busy if another runner has it
     */
    public static <T> T inTurn(Store store, String name, InstantSource clock, Work<T> work)
            throws InterruptedException {
        try (LeaseHold lease = store.lease(LEASE)) {
            LeaderLease turn = LeaderLease.tryAcquire(store, TURN, name, lease.id(), clock.instant());
            if (turn == null) {
                throw new Busy(LeaderLease.holder(store, TURN));
            }
            T result = work.with(turn);
            turn.resign();
            return result;
        }
    }

    /**
     * Carries a run out, from wherever it is, until it is over. While the store is away nothing new begins.
     *
     * @param record of the run, which is the active one
     * @return the record as it has ended
     * @throws Busy if another runner does so, or has taken over
     */
    public RunRecord run(DrillRun run, RunRecord record) throws InterruptedException {
        while (true) {
            try {
                return inTurn(store, name, clock, turn -> {
                    // A disaster may have superseded the run while this runner could not reach the store.
                    RunRecord current = drills.run(record.id()).orElse(record);
                    if (current.ending() != null) {
                        return current;
                    }
                    var round = new Round(run, record, turn);
                    try {
                        return round.go();
                    } finally {
                        round.stop();
                    }
                });
            } catch (LeaderLease.LostException _) {
                throw new Busy(LeaderLease.holder(store, TURN));
            } catch (Unavailable | AbortedException | RefusedException away) {
                told.accept("the store is unavailable, so no new step starts: " + away.getMessage());
                TimeUnit.MILLISECONDS.sleep(STORE_PAUSE.toMillis());
            }
        }
    }

    /** A run as long as this runner has one turn. */
    private final class Round {
        private final DrillRun run;
        private final RunRecord record;
        private final LeaderLease turn;
        private final RunStateMachine machine;
        private final Map<String, RunbookStep> steps = new HashMap<>();
        private final Map<String, Thread> workers = new HashMap<>();
        private final List<Thread> watchers = new ArrayList<>();
        private final BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();

        /** Written by this thread, read by those that look for first writes. */
        private volatile Map<String, String> facts = Map.of();

        /** Likewise. */
        private volatile List<String> promoted = List.of();

        /** Likewise, for the thread that renews the capacity. */
        private volatile boolean holdsCapacity;

        private long number;
        private long lastMillis;
        private @Nullable Long wakeAtMillis;
        private @Nullable RunRecord over;

        Round(DrillRun run, RunRecord record, LeaderLease turn) {
            this.run = run;
            this.record = record;
            this.turn = turn;
            List<RunbookStep> all = Runbook.of(run);
            all.forEach(step -> steps.put(step.name(), step));
            machine = new RunStateMachine(all);
        }

        RunRecord go() throws InterruptedException {
            for (RunJournalEntry entry : drills.journal(record.id())) {
                List<Effect> _ = machine.step(entry.input(), entry.millis());
                remember(entry.facts());
                number = entry.number();
                lastMillis = entry.millis();
            }
            take(new Input.Taken(name, turn.token()));
            Set<Long> heard = new HashSet<>();
            watch("words", LOOK_PAUSE, () -> listen(heard));
            watch("writes", LOOK_PAUSE, this::lookForWrites);
            if (run.scalesFirst()) {
                watch("capacity", RENEWAL_PAUSE, this::renewCapacity);
            }
            for (RunGuard guard : run.plan().guards()) {
                var since = new Instant[1];
                watch("guard", GUARD_PAUSE, () -> look(guard, since));
            }
            while (over == null) {
                Long wake = wakeAtMillis;
                Input next = wake == null
                        ? inputs.take()
                        : inputs.poll(Math.max(0, wake - clock.millis()), TimeUnit.MILLISECONDS);
                take(next == null ? new Input.Tick() : next);
            }
            if (run.kind() != RunKind.REJOIN && !machine.isBack()) {
                // The capacity lasts from the end of the run. If this fails, it lasts from the previous renewal.
                Attempt<Boolean> _ = Attempt.at(() -> {
                    executor.finishCapacity(run, turn.at(clock.instant()));
                    return true;
                });
            }
            return Objects.requireNonNull(over);
        }

        private void remember(Map<String, String> more) {
            if (!more.isEmpty()) {
                var all = new TreeMap<>(facts);
                all.putAll(more);
                facts = Map.copyOf(all);
            }
        }

        /** Durable first, then done. */
        private void take(Input input) {
            lastMillis = Math.max(lastMillis, clock.millis());
            wakeAtMillis = null;
            boolean wasBack = machine.isBack();
            boolean isSkipped = input instanceof Input.Ended ended
                    && ended.outcome() instanceof StepOutcome.Failed
                    && machine.isSkipping(ended.step());
            List<Effect> effects = machine.step(input, lastMillis);
            if (input instanceof Input.Ended(var _, var _, var _, StepOutcome.Done(var _, var its))) {
                remember(its);
            }
            promoted = machine.isCommitted() ? List.of() : machine.promoted();
            // A disaster has no step for it, because it must not wait.
            holdsCapacity = run.kind() == RunKind.DISASTER || machine.holdsCapacity();
            RunRecord end = effects.stream()
                    .filter(Effect.End.class::isInstance)
                    .map(effect -> ended(((Effect.End) effect).ending()))
                    .findFirst()
                    .orElse(null);
            if (!(input instanceof Input.Tick) || !effects.stream().allMatch(Effect.WakeAt.class::isInstance)) {
                number++;
                DrillStore.append(turn, record.id(), RunJournalEntry.of(number, lastMillis, input), end);
                tell(input, wasBack, isSkipped);
            }
            effects.forEach(this::carryOut);
            over = end;
        }

        private RunRecord ended(RunStateMachine.Ending ending) {
            String how = ending.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            return record.ended(Instant.ofEpochMilli(lastMillis).toString(), how, machine.why());
        }

        private void tell(Input input, boolean wasBack, boolean isSkipped) {
            if (input instanceof Input.Ended(var step, var part, var _, var outcome)) {
                String words = outcome.words().isEmpty() ? "done" : outcome.words();
                String result = words + (outcome instanceof StepOutcome.Failed ? " (failed)" : "");
                told.accept(step + ", " + RunStateMachine.words(part) + ": " + (isSkipped ? "skipped" : result));
            }
            if (machine.isBack() != wasBack) {
                told.accept((wasBack ? "rollback abandoned, continuing: " : "rolling back: ") + machine.why());
            }
        }

        private void carryOut(Effect effect) {
            switch (effect) {
                case Effect.Begin begin -> begin(begin);
                case Effect.Cease(var step) -> {
                    Thread worker = workers.get(step);
                    if (worker != null) {
                        worker.interrupt();
                    }
                }
                case Effect.WakeAt(var millis) -> wakeAtMillis = millis;
                case Effect.End _ -> {}
            }
        }

        private void begin(Effect.Begin begin) {
            RunbookStep step = Objects.requireNonNull(steps.get(begin.step()));
            var order = new StepTask(
                    run,
                    turn.at(clock.instant()),
                    epoch(turn.token(), number),
                    step,
                    begin.part(),
                    begin.attempt(),
                    facts);
            told.accept(step.name() + ", " + RunStateMachine.words(begin.part()));
            var isLate = new AtomicBoolean();
            Thread worker = Thread.ofVirtual().name("drill-" + step.name()).start(() -> {
                StepOutcome outcome = outcome(order, isLate);
                inputs.add(new Input.Ended(begin.step(), begin.part(), begin.attempt(), outcome));
            });
            workers.put(step.name(), worker);
            Thread _ = Thread.ofVirtual().name("drill-limit").start(() -> limit(worker, allowed(order), isLate));
        }

        private StepOutcome outcome(StepTask order, AtomicBoolean isLate) {
            Attempt<StepOutcome> made = Attempt.at(() -> executor.carryOut(order));
            return switch (made) {
                case Attempt.Made<StepOutcome>(StepOutcome.Failed failed)
                when isLate.get() ->
                    new StepOutcome.Failed(
                            "timed out after " + DurationBounds.format(allowed(order)) + ": " + failed.words());
                case Attempt.Made<StepOutcome>(var outcome) -> outcome;
                case Attempt.Failed<StepOutcome>(var why) ->
                    new StepOutcome.Failed(
                            isLate.get() ? "timed out after " + DurationBounds.format(allowed(order)) : why);
            };
        }

        private static Duration allowed(StepTask order) {
            Duration lasting = switch (order.part()) {
                case CHECK -> order.step().requires().lasting();
                case PROVE -> order.step().ensures().lasting();
                case ACT -> Duration.ZERO;
                // The other site follows again, for which it may need a new copy.
                case UNDO -> order.step().action() instanceof StepAction.Fence ? Runbook.REJOINED : Duration.ZERO;
            };
            return order.step().timeout().plus(lasting);
        }

        private static void limit(Thread worker, Duration allowed, AtomicBoolean isLate) {
            try {
                if (!worker.join(allowed.plus(GRACE))) {
                    isLate.set(true);
                    worker.interrupt();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        /** Something that is looked at as long as the round lasts. */
        @FunctionalInterface
        private interface Look {
            void once() throws InterruptedException;
        }

        private void watch(String what, Duration pause, Look look) {
            watchers.add(Thread.ofVirtual().name("drill-" + what).start(() -> {
                while (!Thread.currentThread().isInterrupted()) {
                    // What cannot be looked at now is looked at again.
                    Attempt<Boolean> _ = Attempt.at(() -> {
                        look.once();
                        return true;
                    });
                    Attempt<Boolean> _ = Attempt.at(() -> {
                        TimeUnit.MILLISECONDS.sleep(pause.toMillis());
                        return true;
                    });
                }
            }));
        }

        /** @param heard revisions of what was said; the journal takes the place of what it has */
        private void listen(Set<Long> heard) {
            for (Map.Entry<Long, OperatorSignal> each : drills.said(record.id()).entrySet()) {
                OperatorSignal said = each.getValue();
                if (heard.add(each.getKey())) {
                    switch (said.what()) {
                        case OperatorSignal.STOP -> inputs.add(new Input.Stopped(said.by()));
                        case OperatorSignal.SKIP -> inputs.add(new Input.Skipped(said.step(), said.by()));
                        default -> {} // whoever asked listens himself
                    }
                }
            }
        }

        private void renewCapacity() {
            if (holdsCapacity) {
                executor.renewCapacity(run, turn.at(clock.instant()));
            }
        }

        private void lookForWrites() throws InterruptedException {
            for (String each : promoted) {
                if (executor.hasTakenWrites(run, each, facts)) {
                    inputs.add(new Input.Written(each));
                }
            }
        }

        /** @param since when it began not to hold; null in it: it does */
        private void look(RunGuard guard, @Nullable Instant[] since) throws InterruptedException {
            Instant looked = clock.instant();
            String trouble = executor.trouble(run, guard);
            if (trouble == null) {
                since[0] = null;
                return;
            }
            // One that hangs has not held since it was asked.
            Instant began = since[0] == null ? looked : since[0];
            Instant now = clock.instant();
            boolean isLong = Duration.between(began, now).compareTo(guard.patience()) >= 0;
            since[0] = isLong ? now : began; // told again if it goes on, and not at each look
            if (isLong) {
                inputs.add(new Input.Tripped(trouble));
            }
        }

        /** Ends whatever is under way, and waits until it has, also when this thread is to end itself. */
        void stop() {
            List<Thread> all = new ArrayList<>(watchers);
            all.addAll(workers.values());
            all.forEach(Thread::interrupt);
            boolean isInterrupted = false;
            for (Thread each : all) {
                while (each.isAlive()) {
                    try {
                        each.join();
                    } catch (InterruptedException _) {
                        isInterrupted = true;
                    }
                }
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
