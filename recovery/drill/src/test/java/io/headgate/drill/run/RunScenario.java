package io.headgate.drill.run;

import static io.headgate.property.Generators.enums;

import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.run.RunStateMachine.Effect;
import io.headgate.drill.run.RunStateMachine.Ending;
import io.headgate.drill.run.RunStateMachine.Input;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.property.Generator;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.FaultKind;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Terms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a run whose runners start and crash on their machines at any moment, while clients write. The journal, the
 * data stores and the traffic split are outside the machines and outlive them, as they do in production.
 */
final class RunScenario implements Scenario<String, RunScenario.Deed, Boolean> {
    static final String DONE = "a run is done";
    static final String PUT_BACK = "a run is put back";
    static final String TOO_LATE = "a write comes in while everything is put back";
    static final String TAKEN_OVER = "a runner goes on for another one";

    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What people and clients do. */
    enum Deed {
        WRITE,
        STOP
    }

    private final List<RunbookStep> steps;
    private final Set<String> reached;
    private final Map<String, PairedStore> stores = new TreeMap<>();
    private final Map<String, Boolean> commands = new TreeMap<>();
    private final List<RunJournalEntry> journal = new ArrayList<>();
    private int percent;
    private boolean isStopped;
    private long epoch;

    /** The machine whose turn it is; -1 for none. */
    private int holder = -1;

    private long token;
    private long leaseEndNanos;

    /** True time, as the last event had it. */
    private long nowNanos;

    private @Nullable Ending ending;

    /** @param reached gets the situations that came up */
    RunScenario(List<RunbookStep> steps, Set<String> reached) {
        this.steps = steps;
        this.reached = reached;
        for (RunbookStep step : steps) {
            if (step.action() instanceof StepAction.Promote(var store)) {
                stores.put(store, new PairedStore(store, "east", "west"));
            }
        }
    }

    @Override
    public Terms terms() {
        return Terms.nodes(1, 3)
                .clients(2)
                .operations(10)
                .safety(Duration.ofSeconds(60))
                .liveness(Duration.ofHours(2))
                .core(_ -> 1)
                .faults(EnumSet.of(FaultKind.CRASH, FaultKind.PAUSE, FaultKind.CLOCK_RATE));
    }

    @Override
    public Generator<Deed> operations() {
        return enums(Deed.class);
    }

    @Override
    public Node<String> node(NodeEnvironment<String> environment) {
        return new Machine(environment);
    }

    @Override
    public Client<String, Deed> client(ClientEnvironment<String, Boolean> environment) {
        return new Client<>() {
            @Override
            public void invoke(Deed deed) {
                environment.after(environment.random().nextLong(LEASE_NANOS), deed.name(), () -> {
                    switch (deed) {
                        case WRITE -> stores.values().forEach(PairedStore::write);
                        case STOP -> isStopped = true;
                    }
                    environment.returned(true);
                });
            }

            @Override
            public void receive(int from, String message) {}
        };
    }

    @Override
    public void observe(Cluster<String> cluster, Probes probes) {
        nowNanos = cluster.nowNanos();
        for (PairedStore store : stores.values()) {
            // Two primaries are an error of their own.
            probes.always(!store.hasLost(), "no write is lost", store::toString);
        }
        if (ending != null) {
            checkEnd(ending, probes);
        }
    }

    private void checkEnd(Ending how, Probes probes) {
        boolean isDone = how == Ending.DONE;
        reached.add(isDone ? DONE : PUT_BACK);
        for (PairedStore store : stores.values()) {
            Map<String, Role> wanted = isDone
                    ? Map.of("east", Role.FENCED, "west", Role.PRIMARY)
                    : Map.of("east", Role.PRIMARY, "west", Role.STANDBY);
            probes.always(store.roles().equals(wanted), "a store is not left half", () -> how + " " + store.roles());
        }
        for (RunbookStep step : steps) {
            if (step.action() instanceof StepAction.Command) {
                probes.always(
                        commands.getOrDefault(step.name(), false) == isDone,
                        "a command is not left half",
                        () -> how + " " + commands);
            }
        }
        probes.always(isDone || percent == 0, "clients are back", () -> percent + "%");
    }

    @Override
    public void demands(Cluster<String> cluster, Demands demands) {
        demands.eventually("the run is over", () -> ending != null);
    }

    /** What a search has to come across to say anything. */
    static Set<String> worthReaching() {
        return Set.of(DONE, PUT_BACK, TOO_LATE, TAKEN_OVER);
    }

    /** A machine on which a runner lives: what {@link DrillRunner} does, without waiting for anything. */
    private final class Machine implements Node<String> {
        private final NodeEnvironment<String> environment;
        private @Nullable RunStateMachine run;
        private final Map<String, String> facts = new HashMap<>();
        private long own;

        Machine(NodeEnvironment<String> environment) {
            this.environment = environment;
        }

        @Override
        public void start() {
            environment.after(environment.random().nextLong(LOOK_NANOS), "look", this::look);
        }

        @Override
        public void receive(int from, String message) {}

        private void look() {
            if (ending == null) {
                if (holder == environment.self() && run != null && own == token && nowNanos < leaseEndNanos) {
                    leaseEndNanos = nowNanos + LEASE_NANOS;
                    watch(run);
                } else if (holder < 0 || holder == environment.self() || nowNanos >= leaseEndNanos) {
                    takeOver();
                }
                environment.after(LOOK_NANOS, "look", this::look);
            }
        }

        private void watch(RunStateMachine its) {
            if (isStopped) {
                take(new Input.Stopped("somebody"));
            }
            for (String store : its.promoted()) {
                if (!its.isCommitted() && moves(store).hasTakenWrites(facts)) {
                    take(new Input.Written(store));
                }
            }
            take(new Input.Tick());
        }

        private void takeOver() {
            if (holder >= 0) {
                reached.add(TAKEN_OVER);
            }
            holder = environment.self();
            leaseEndNanos = nowNanos + LEASE_NANOS;
            own = ++token;
            var next = new RunStateMachine(steps);
            facts.clear();
            for (RunJournalEntry entry : journal) {
                List<Effect> _ = next.step(entry.input(), entry.millis());
                facts.putAll(entry.facts());
            }
            run = next;
            take(new Input.Taken("machine " + environment.self(), own));
        }

        private void take(Input input) {
            RunStateMachine its = run;
            if (its == null) {
                return;
            }
            long last = journal.isEmpty() ? 0 : journal.getLast().millis();
            long millis = Math.max(last, environment.wallMillis());
            List<Effect> effects = its.step(input, millis);
            boolean matters =
                    !(input instanceof Input.Tick) || !effects.stream().allMatch(Effect.WakeAt.class::isInstance);
            if (matters) {
                if (own != token) {
                    run = null; // another one has the turn: the store refuses the line
                    return;
                }
                RunJournalEntry entry = RunJournalEntry.of(journal.size() + 1, millis, input);
                facts.putAll(entry.facts());
                journal.add(entry);
            }
            effects.forEach(this::carryOut);
        }

        private void carryOut(Effect effect) {
            switch (effect) {
                case Effect.Begin(var name, var part, var attempt) -> {
                    RunbookStep step = steps.stream()
                            .filter(each -> each.name().equals(name))
                            .findFirst()
                            .orElseThrow();
                    long mine = DrillRunner.epoch(own, journal.size());
                    environment.after(delay(), "do " + name, () -> {
                        StepOutcome outcome = outcome(step, part, mine);
                        environment.after(
                                delay(), "say " + name, () -> take(new Input.Ended(name, part, attempt, outcome)));
                    });
                }
                case Effect.End(var how) -> ending = how;
                case Effect.Cease _,
                        Effect.WakeAt _ -> {} // what is under way ends soon, and somebody looks each second
            }
        }

        private long delay() {
            return environment.random().nextLong(2 * LOOK_NANOS);
        }

        private StepOutcome outcome(RunbookStep step, StepPhase part, long mine) {
            int luck = environment.random().nextInt(10);
            if (luck == 0) {
                return new StepOutcome.Failed("nothing was done");
            }
            try {
                StepOutcome outcome = switch (part) {
                    case CHECK, PROVE -> new StepOutcome.Done("holds");
                    case ACT -> act(step, mine);
                    case UNDO -> undo(step, mine);
                };
                if (outcome instanceof StepOutcome.TooLate) {
                    reached.add(TOO_LATE);
                }
                return luck == 1 ? new StepOutcome.Failed("it was done, and nobody heard of it") : outcome;
            } catch (IllegalStateException refused) {
                return new StepOutcome.Failed(String.valueOf(refused.getMessage()));
            }
        }

        private DataStoreFailover moves(String store) {
            PairedStore its = Objects.requireNonNull(stores.get(store));
            its.meanwhile(() -> {
                if (environment.random().nextInt(20) == 0) {
                    its.write();
                }
            });
            return new DataStoreFailover(its, "east", "west");
        }

        /** As transactions of the store do: who has lost the turn changes nothing. */
        private void fence(long mine) {
            if (mine < epoch || own != token) {
                throw new IllegalStateException("another runner has the turn");
            }
            epoch = mine;
        }

        private StepOutcome act(RunbookStep step, long mine) {
            return switch (step.action()) {
                case StepAction.Fence(var store) -> moves(store).fence(mine, /* isPresumedGone= */ false);
                case StepAction.Promote(var store) -> moves(store).promote(mine, facts, Duration.ZERO);
                case StepAction.Shift(var share, var _) -> {
                    fence(mine);
                    percent = share;
                    yield new StepOutcome.Done("moved");
                }
                default -> {
                    fence(mine);
                    commands.put(step.name(), true);
                    yield new StepOutcome.Done("ran");
                }
            };
        }

        private StepOutcome undo(RunbookStep step, long mine) {
            return switch (step.action()) {
                case StepAction.Fence(var store) -> moves(store).unfence(mine, /* isPresumedGone= */ false, facts);
                case StepAction.Promote(var store) -> moves(store).demote(mine, facts);
                case StepAction.Shift(var _, var before) -> {
                    fence(mine);
                    percent = before;
                    yield new StepOutcome.Done("moved back");
                }
                default -> {
                    fence(mine);
                    commands.put(step.name(), false);
                    yield new StepOutcome.Done("ran back");
                }
            };
        }
    }
}
