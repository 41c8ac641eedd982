package io.headgate.server.simulation;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.replica.ClusterMessage;
import io.headgate.rollout.control.RolloutActions;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.server.simulation.RolloutEvent.Kind;
import io.headgate.server.simulation.TrappedClient.Trap;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The one client of a {@link RolloutScenario}. It plays the events in order. After the last fault it requires the fleet
 * to end on one revision and to promote a harmless change, and then has {@link RolloutAudit} check the run.
 */
final class RolloutDirector implements Client<ClusterMessage, List<RolloutEvent>> {
    private static final Duration TICK = Duration.ofSeconds(1);

    /** Outlasts the leases and delayed requests of dead processes. */
    private static final Duration QUIET = Duration.ofSeconds(15);

    /** The time within which a rollout with the default policy must end. */
    private static final Duration DEADLINE = Duration.ofMinutes(10);

    private final ClientEnvironment<ClusterMessage, Boolean> environment;
    private final RolloutWorld world;
    private final ModelStoreClient client;
    private final Store store;
    private final RolloutRepository rollouts;
    private final Queue<RolloutEvent> events;
    private int generation = RolloutFiles.FIRST_GENERATION;
    private int runningEvents;
    private @Nullable Trap commandTrap;
    private boolean isFinished;

    RolloutDirector(
            ClientEnvironment<ClusterMessage, Boolean> environment, RolloutWorld world, List<RolloutEvent> script) {
        this.environment = environment;
        this.world = world;
        events = new ArrayDeque<>(script);
        client = new ModelStoreClient(environment, ModelStoreClient.Selection.PROBING, world::nextId);
        store = new StrandStore(environment, client);
        rollouts = new RolloutRepository(store);
        var _ = environment.after(TICK.toNanos(), "start", () -> Strand.start(_ -> direct()));
    }

    boolean isFinished() {
        return isFinished;
    }

    @Override
    public void invoke(List<RolloutEvent> episode) {
        events.addAll(episode);
        environment.returned(true);
    }

    @Override
    public void receive(int from, ClusterMessage message) {
        if (message instanceof ClusterMessage.Beside(ModelStoreClient.StoreReply reply)) {
            client.receive(from, reply);
        }
    }

    private void direct() {
        await("the first revision is committed", () -> {
            new RolloutOperator(environment, world, store, generation).configure();
            return true;
        });
        await("the nodes serve the first revision", this::isOnOneRevision);
        while (!events.isEmpty() || !world.isHealed()) {
            RolloutEvent event = events.poll();
            sleep(event == null ? TICK : Duration.ofMillis(event.afterMillis()));
            if (event != null) {
                Strand.start(_ -> play(event));
            }
        }
        await("commands end", () -> runningEvents == 0);
        await("the rollout ends", this::hasEnded);
        world.isCalm = true;
        await(
                "faults end",
                () -> world.nowNanos() >= world.outageEndNanos
                        && world.nodes().stream()
                                .noneMatch(node -> node.client().isInterrupted()));
        sleep(QUIET);
        await("the fleet ends on one revision", () -> hasEnded() && isOnOneRevision());
        promoteHarmlessChange();
        await("the history is readable", () -> {
            new RolloutAudit(world, store).check();
            return true;
        });
        isFinished = true;
    }

    private void promoteHarmlessChange() {
        noteOrphans();
        // A node that rejects the stable revision rightly rolls back any change that does not correct it.
        for (Kind kind : List.of(Kind.UNRELATED, Kind.EMERGENCY)) {
            new RolloutOperator(environment, world, store, ++generation).run(kind, "");
        }
        await("all nodes serve a sound revision", this::isOnOneRevision);
        sleep(Duration.ofSeconds(5));
        new RolloutOperator(environment, world, store, ++generation).run(Kind.HARMLESS, "");
        await("the last rollout ends", () -> hasEnded() && isOnOneRevision());
        Rollout last = rollouts.latest().orElseThrow();
        world.check(
                RolloutOperator.generationOf(last) == generation && last.state().equals("promoted"),
                "without faults a harmless change is promoted",
                last.words());
        await("no candidate or report stays behind", () -> isEmpty("candidate/") && isEmpty("analysis/"));
    }

    private void noteOrphans() {
        if (rollouts.latest().filter(Rollout::running).isEmpty() && !isEmpty("candidate/")) {
            world.reach(RolloutSituation.ORPHAN);
        }
    }

    private boolean isEmpty(String prefix) {
        return store.range(KeyRange.prefix(Bytes.of("/headgate/config/" + prefix)), 1)
                .isEmpty();
    }

    /** Returns whether no rollout runs, and resumes a paused one. */
    private boolean hasEnded() {
        Optional<Rollout> running = rollouts.latest().filter(Rollout::running);
        if (running.filter(rollout -> rollout.state().equals("paused")).isPresent()) {
            var _ = new RolloutActions(store).advance();
        }
        return running.isEmpty();
    }

    private boolean isOnOneRevision() {
        var shared = new ConfigRepository(store);
        SortedMap<String, String> head = RolloutFiles.objects(shared, shared.newest());
        List<RolloutNode> nodes = world.nodes();
        return nodes.size() == environment.nodes() && nodes.stream().allMatch(node -> node.follows(head));
    }

    private void await(String what, BooleanSupplier condition) {
        long sinceNanos = world.nowNanos();
        while (true) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (Unavailable | AbortedException | RefusedException | ConfigRejectedException failed) {
                environment.log(failed.toString());
            }
            if (!world.isHealed()) {
                sinceNanos = world.nowNanos();
            } else if (world.nowNanos() - sinceNanos > DEADLINE.toNanos()) {
                world.check(false, what, "not within " + DEADLINE);
                return;
            }
            sleep(TICK);
        }
    }

    private void sleep(Duration time) {
        Strand.current().sleep(environment, time);
    }

    private void play(RolloutEvent event) {
        Kind kind = event.kind();
        world.log(kind + " " + event.number());
        runningEvents++;
        try {
            switch (kind) {
                case OUTAGE -> world.outageEndNanos = world.nowNanos() + TrappedClient.INTERRUPTION.toNanos();
                case KILL_CLI, STALL_CLI ->
                    commandTrap = new Trap(kind == Kind.KILL_CLI, /* isInPromotion= */ false, event.number());
                case KILL_PROMOTER, STALL_PROMOTER -> {
                    var trap = new Trap(kind == Kind.KILL_PROMOTER, /* isInPromotion= */ true, event.number());
                    world.promotionTrap = trap;
                    world.nodes().forEach(node -> node.client().set(trap));
                }
                case KILL_LEADER, KILL_CANARY ->
                    victim(event)
                            .ifPresent(node -> node.client()
                                    .set(new Trap(/* isFatal= */ true, /* isInPromotion= */ false, event.number())));
                case CUT_LEADER, CUT_CANARY ->
                    victim(event).ifPresent(node -> node.client().cut());
                default -> command(event);
            }
        } catch (Unavailable | AbortedException | RefusedException | ConfigRejectedException failed) {
            world.log(kind + " fails: " + failed.getMessage());
            if (String.valueOf(failed.getMessage()).contains("is still changing")) {
                world.reach(RolloutSituation.RIVAL);
            }
        }
        runningEvents--;
    }

    /** Returns the leader or the {@link #canary}, if it is running. */
    private Optional<RolloutNode> victim(RolloutEvent event) {
        String name = event.kind() == Kind.KILL_LEADER || event.kind() == Kind.CUT_LEADER
                ? LeaderLease.holder(store, "rollout")
                : canary(event.number());
        return world.nodes().stream()
                .filter(node -> !world.isCalm && node.name().equals(name))
                .findFirst();
    }

    /** Returns a selected node, or any node if none is selected. */
    private String canary(int number) {
        List<String> selected = rollouts.latest().filter(Rollout::running).stream()
                .flatMap(rollout -> rollout.progress().selected().keySet().stream())
                .toList();
        return selected.isEmpty() ? "n" + number % environment.nodes() : selected.get(number % selected.size());
    }

    private void command(RolloutEvent event) {
        var process = new TrappedClient(environment, client, world, () -> runningEvents--);
        if (commandTrap != null) {
            process.set(commandTrap);
            commandTrap = null;
        }
        if (runningEvents == 1) {
            noteOrphans();
        }
        var operator = new RolloutOperator(environment, world, new StrandStore(environment, process), ++generation);
        operator.run(event.kind(), canary(event.number()));
    }
}
