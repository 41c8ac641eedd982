package io.headgate.server.simulation;

import io.headgate.fleet.config.DrainOwner;
import io.headgate.replica.ClusterMessage;
import io.headgate.server.simulation.SiteEvent.Kind;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The one client of a {@link FailoverScenario}. It queues the generated events and plays them in order, so that faults
 * last long enough for automatic failover, and overlap. It also drives the operator, the shoppers and the checks.
 */
final class FailoverDirector implements Client<ClusterMessage, List<SiteEvent>> {
    private static final Duration TICK = Duration.ofMillis(500);

    /** Longer than automatic failover takes to end its drain, so that a wrong undrain is seen. */
    private static final Duration QUIET = Duration.ofSeconds(75);

    /** The time after the last event within which everything has to work again. */
    private static final Duration RECOVERY = Duration.ofMinutes(4);

    private final ClientEnvironment<ClusterMessage, Boolean> environment;
    private final FailoverWorld world;
    private final FailoverInvariants invariants;
    private final ModelStoreClient client;
    private final FailoverOperator operator;
    private final List<CachingShopper> shoppers;
    private final Queue<SiteEvent> events;
    private boolean hasStarted;
    private boolean isEventScheduled;
    private long disturbedNanos;
    private boolean isFinished;

    FailoverDirector(
            ClientEnvironment<ClusterMessage, Boolean> environment,
            FailoverWorld world,
            FailoverInvariants invariants,
            List<SiteEvent> script) {
        this.environment = environment;
        this.world = world;
        this.invariants = invariants;
        events = new ArrayDeque<>(script);
        client = new ModelStoreClient(environment, world.selection, world::nextId);
        operator = new FailoverOperator(environment, client, world, invariants);
        shoppers = List.of(
                new CachingShopper(world, Duration.ofSeconds(5)), new CachingShopper(world, Duration.ofSeconds(30)));
        var _ = environment.after(TICK.toNanos(), "start", () -> {
            Strand.start(operator::configure);
            tick();
        });
    }

    boolean isFinished() {
        return isFinished;
    }

    @Override
    public void invoke(List<SiteEvent> episode) {
        events.addAll(episode);
        environment.returned(true);
    }

    @Override
    public void receive(int from, ClusterMessage message) {
        if (message instanceof ClusterMessage.Beside(ModelStoreClient.StoreReply reply)
                && world.delivers(FailoverWorld.Channel.STORE, world.site(from), FailoverWorld.WITNESS)) {
            client.receive(from, reply);
        }
    }

    private void tick() {
        invariants.sample();
        world.nodes().stream().filter(FailoverNode::isServing).forEach(invariants::checkRouting);
        world.expireCertificateLeases();
        Instant now = Instant.ofEpochMilli(environment.wallMillis());
        world.nodes().forEach(node -> invariants.checkCertificate(node, now));
        FailoverWorld.SITES.forEach(world::replicate);
        SortedSet<String> problems = new TreeSet<>();
        for (CachingShopper shopper : shoppers) {
            for (String host : FailoverFiles.HOSTS) {
                if (!shopper.write(host, environment.random())) {
                    problems.add("writes to " + host + " fail");
                }
            }
        }
        for (FailoverNode node : world.nodes()) {
            if (!node.certificate()
                    .map(served -> FailoverInvariants.isValid(served, now))
                    .orElse(false)) {
                problems.add(node.name() + " has no valid certificate");
            }
            if (node.isOutvoted()) {
                problems.add(node.name() + " reports a wrong clock");
            }
        }
        hasStarted |=
                problems.isEmpty() && world.haveNodesMet() && (!world.isGuarded || world.database("east").isAdopted);
        if (hasStarted) {
            scheduleNext();
        }
        checkRecovery(problems);
        var _ = environment.after(TICK.toNanos(), "tick", this::tick);
    }

    private void checkRecovery(SortedSet<String> problems) {
        if (isEventScheduled || !world.faults.isEmpty() || !world.areFaultsKnown()) {
            disturbedNanos = world.nowNanos();
        }
        if (!hasStarted || !operator.isIdle()) {
            problems.add("the operator is busy");
        }
        for (FailoverNode node : world.nodes()) {
            if (!node.isServing()
                    || FailoverWorld.SITES.stream()
                            .anyMatch(site -> node.drains().owners(site).contains(DrainOwner.AUTOMATIC))) {
                problems.add(node.name() + " does not serve, or has an automatic drain");
            }
        }
        isFinished = world.nowNanos() - disturbedNanos >= (problems.isEmpty() ? QUIET : RECOVERY).toNanos();
        world.probes()
                .always(
                        !isFinished || problems.isEmpty(),
                        "everything works again after healing",
                        () -> problems + "\n" + world.history());
    }

    private void scheduleNext() {
        if (!isEventScheduled && !events.isEmpty()) {
            SiteEvent event = events.remove();
            isEventScheduled = true;
            after(event.afterMillis(), () -> {
                isEventScheduled = false;
                begin(event);
                scheduleNext();
            });
        }
    }

    private void after(int millis, Runnable change) {
        var _ = environment.after(Duration.ofMillis(millis).toNanos(), "event", () -> {
            change.run();
            invariants.sample();
        });
    }

    private void begin(SiteEvent event) {
        world.takeSnapshots();
        if (EnumSet.of(Kind.PLANNED_RUN, Kind.DISASTER_RUN, Kind.SET_WRITER).contains(event.kind())) {
            operator.drill(event.kind());
            return;
        }
        world.log(event.kind() + " at " + event.site());
        world.faults.add(event);
        if (event.kind() == Kind.CLONE) {
            world.servingNodes(event.site()).forEach(FailoverNode::startClone);
        } else if (event.kind() == Kind.OLD_SNAPSHOT) {
            world.restoreSnapshots(event.site());
        }
        IntPredicate listenersChange =
                machine -> event.kind() == Kind.NO_LISTENERS && FailoverWorld.MEMBERS.contains(machine);
        crash(
                event.site(),
                machine -> world.isOff(machine)
                        || event.kind() == Kind.RESTART_WITHOUT_STORE
                        || event.kind() == Kind.OLD_SNAPSHOT
                        || listenersChange.test(machine));
        after(event.forMillis(), () -> {
            world.log(event.kind() + " at " + event.site() + " ends");
            world.faults.remove(event);
            crash(event.site(), listenersChange);
        });
    }

    private void crash(String site, IntPredicate isAffected) {
        for (int number = 0; number < environment.nodes(); number++) {
            FailoverMachine machine = world.machine(number);
            if (machine != null && world.site(number).equals(site) && isAffected.test(number)) {
                machine.crash();
            }
        }
    }
}
