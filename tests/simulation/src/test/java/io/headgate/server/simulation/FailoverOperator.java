package io.headgate.server.simulation;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.run.DrillRun;
import io.headgate.drill.run.SimulatedRunner;
import io.headgate.drill.run.StepOutcome;
import io.headgate.drill.run.StepPhase;
import io.headgate.drill.run.StepTask;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.ReplicationStatus;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.server.simulation.SiteEvent.Kind;
import io.headgate.simulation.Environment;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.writer.WriterRepository;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The operator of a {@link FailoverScenario}, who applies configurations, drains sites and runs drills. */
final class FailoverOperator {
    static final String ROLLED_BACK = "a run is rolled back";
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Environment<?> environment;
    private final StrandStore.Member client;
    private final FailoverWorld world;
    private final FailoverInvariants invariants;
    private final DrillPlan plan = FailoverFiles.plan();
    private @Nullable Intent applied;
    private boolean isInRun;
    private String writer = "east";

    /** The sites that reject the operator's file, and those that the operator wants drained. */
    private record Intent(List<String> rejecting, List<String> drained) {}

    FailoverOperator(
            Environment<?> environment, StrandStore.Member client, FailoverWorld world, FailoverInvariants invariants) {
        this.environment = environment;
        this.client = client;
        this.world = world;
        this.invariants = invariants;
    }

    static String completed(RunKind kind) {
        return "a " + kind.word() + " run completes";
    }

    boolean isIdle() {
        return !isInRun && intent().equals(applied);
    }

    private Intent intent() {
        return new Intent(sitesWith(Kind.REJECTED_REVISION), sitesWith(Kind.OPERATOR_DRAIN));
    }

    private List<String> sitesWith(Kind kind) {
        return FailoverWorld.SITES.stream()
                .filter(site -> world.has(kind, site))
                .toList();
    }

    private Instant now() {
        return Instant.ofEpochMilli(environment.wallMillis()).plus(world.clockError(FailoverWorld.MEMBERS.getLast()));
    }

    /** Repeats its commands until the store has what the current events call for. */
    void configure(Strand strand) {
        var shared = new ConfigRepository(new StrandStore(strand, environment, client));
        while (true) {
            Intent intent = intent();
            if (!intent.equals(applied)) {
                applied = null;
                try {
                    apply(shared, intent);
                    applied = intent;
                } catch (ConfigRejectedException | Unavailable | AbortedException | RefusedException failed) {
                    environment.log(failed.toString());
                    strand.sleep(environment, PAUSE.multipliedBy(5));
                }
            }
            strand.sleep(environment, PAUSE);
        }
    }

    private void apply(ConfigRepository shared, Intent intent) {
        var editor = new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("/")));
        var author = new ConfigEditor.Attribution(now().toString(), "operator", "");
        var objects = ConfigFiles.objects("front.yaml", FailoverFiles.configuration(intent.rejecting));
        editor.apply(
                new ConfigEditor.EditRequest(
                        objects, Set.of(), /* isWhole= */ true, /* base= */ null, /* force= */ true),
                author);
        for (String site : FailoverWorld.SITES) {
            boolean isWanted = intent.drained.contains(site);
            if (isWanted != shared.drains(shared.newest(), site).has(DrainOwner.OPERATOR)) {
                editor.apply(
                        List.of(new ConfigChange.Drain(site, isWanted ? SiteDrain.AT_ONCE : null)),
                        /* force= */ false,
                        author);
                world.log("the operator " + (isWanted ? "drains " : "undrains ") + site);
            }
        }
    }

    /** Starts a drill command, unless one is running. */
    void drill(Kind command) {
        if (isInRun) {
            return;
        }
        isInRun = true;
        Strand.start(strand -> {
            var store = new StrandStore(strand, environment, client);
            if (command == Kind.SET_WRITER) {
                setWriter(store);
            } else {
                if (!hasStandby()) {
                    run(RunKind.REJOIN, strand, store);
                }
                RunKind planned = writer.equals(plan.from()) ? RunKind.FAILOVER : RunKind.FAILBACK;
                RunKind kind = command == Kind.DISASTER_RUN ? RunKind.DISASTER : planned;
                if (isReady(kind, store) && run(kind, strand, store)) {
                    writer = FailoverWorld.other(writer);
                }
            }
            isInRun = false;
        });
    }

    /** Stands for the readiness checks, whose critical finding {@code site-drained} rejects a failover. */
    private boolean isReady(RunKind kind, Store store) {
        var shared = new ConfigRepository(store);
        try {
            return hasStandby()
                    && (kind != RunKind.FAILOVER
                            || shared.drains(shared.newest(), plan.to())
                                    .byOwner()
                                    .isEmpty());
        } catch (Unavailable | AbortedException | RefusedException _) {
            return false;
        }
    }

    private boolean hasStandby() {
        return world.database(FailoverWorld.other(writer)).role() == ReplicationStatus.Role.STANDBY;
    }

    private void setWriter(Store store) {
        try {
            world.log("set: "
                    + new WriterRepository(store)
                            .set(FailoverWorld.DATA_STORE, writer, now())
                            .describe());
        } catch (Unavailable | AbortedException | RefusedException failed) {
            environment.log(failed.toString());
        }
    }

    private boolean run(RunKind kind, Strand strand, Store store) {
        Consumer<Duration> sleep = time -> strand.sleep(environment, time);
        var run = new DrillRun(world.nextId(), kind, plan, writer, FailoverWorld.other(writer), now(), "operator");
        var database =
                new ModelDataStore(new FailoverLedger(store, FailoverWorld.DATA_STORE), world, invariants, sleep);
        boolean isDone = new SimulatedRunner(run, store, database, environment, sleep, new StepLog(store)).run();
        world.log(isDone ? completed(kind) : ROLLED_BACK);
        world.probes().reachable(isDone ? completed(kind) : ROLLED_BACK);
        return isDone;
    }

    private final class StepLog implements SimulatedRunner.Listener {
        private final ConfigRepository shared;

        StepLog(Store store) {
            shared = new ConfigRepository(store);
        }

        @Override
        public void starting(StepTask task) {
            if (task.step().action() instanceof StepAction.Shift) {
                invariants.abandoned(/* site= */ null, /* revision= */ 0);
            }
        }

        @Override
        public void ended(StepTask task, StepOutcome outcome) {
            DrillRun run = task.run();
            world.log(run.kind().word() + " to " + run.to() + ", " + task.part() + " "
                    + task.step().name() + ": " + outcome);
            if (run.kind() == RunKind.DISASTER
                    && task.step().action() instanceof StepAction.Shift
                    && task.part() == StepPhase.ACT
                    && outcome instanceof StepOutcome.Done) {
                invariants.abandoned(run.from(), shared.newest().number());
            }
        }
    }
}
