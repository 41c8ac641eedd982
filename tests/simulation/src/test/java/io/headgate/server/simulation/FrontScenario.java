package io.headgate.server.simulation;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.just;
import static io.headgate.property.Generators.oneOf;
import static io.headgate.property.Generators.sampledFrom;

import io.headgate.configuration.model.Configuration;
import io.headgate.consensus.PaxosSettings;
import io.headgate.dns.steering.SiteStates;
import io.headgate.log.LogSettings;
import io.headgate.property.Generator;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.EventLedger;
import io.headgate.replica.Machines;
import io.headgate.replica.ReplicaSettings;
import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.FrontClient.Errand;
import io.headgate.server.simulation.FrontMessage.Change;
import io.headgate.simulation.Call;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Outcome;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Terms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a whole Headgate deployment under every fault of the simulation kit: store members, nodes at two sites, a
 * witness, operators and clients. A run spans minutes, since a site takes 20 seconds to count as lost and a minute to
 * count as recovered.
 */
public class FrontScenario implements Scenario<ClusterMessage, Errand, Long> {
    /** Slower than in a data centre, so that minutes are cheap. */
    static final ReplicaSettings SETTINGS = new ReplicaSettings(
            new PaxosSettings(
                    /* heartbeatNanos= */ 400_000_000,
                    /* electionNanos= */ 2_000_000_000,
                    /* startNanos= */ 100_000_000,
                    /* noticeNanos= */ 10_000_000,
                    /* leaseReads= */ false,
                    /* driftPpm= */ 1_000,
                    PaxosSettings.Limits.DEFAULT),
            new LogSettings(64 << 10),
            /* requestTimeout= */ Duration.ofSeconds(4),
            /* repeatAfter= */ Duration.ofMillis(500),
            /* checkpointBytes= */ 32 << 10,
            /* quotaBytes= */ 1 << 30);

    private static final int MOST_SECONDS_OF_A_DRAIN = 60;
    private static final int LAST_GENERATION = 251;
    private static final Generator<Change> GENERATIONS =
            integers(1, LAST_GENERATION - 1).map(Change.Generation::new);

    private static final Generator<Errand> STRIKES = sampledFrom("north", "south")
            .flatMap(site -> sampledFrom(true, false).map(isDeadly -> new Errand.Strike(site, isDeadly)));

    private static final Errand SOUTH_RISES = new Errand.Strike("south", /* isDeadly= */ false);

    /** The last of what is demanded, so that no change of the configuration has everybody look again. */
    private static final Errand NORTH_DIES = new Errand.Strike("north", /* isDeadly= */ true);

    private final FrontWorld world = new FrontWorld();
    private final EventLedger ledger = new EventLedger();
    private @Nullable Machines machines;

    /** The highest revision that an operator was told of. */
    private long acknowledged;

    /** For campaigns. */
    public FrontScenario() {}

    @Override
    public Terms terms() {
        return Terms.nodes(3, 5)
                .clients(3)
                .operations(60)
                .safety(Duration.ofMinutes(3))
                // A node that comes back may be the first of its site for a while: 20 s until the store's absence is
                // forgiven, a minute until the site is back.
                .liveness(Duration.ofMinutes(5));
    }

    /** Nobody looks after sites: those that were lost have to come back by themselves. */
    public static final class Unattended extends FrontScenario {
        /** For campaigns. */
        public Unattended() {}

        @Override
        public Generator<Errand> operations() {
            return oneOf(GENERATIONS.map(Errand.Operate::new), just(new Errand.Shop()));
        }

        @Override
        public List<Errand> demandedOperations() {
            return List.of(new Errand.Operate(new Change.Generation(LAST_GENERATION)), SOUTH_RISES, NORTH_DIES);
        }

        @Override
        public List<String> situations() {
            return List.of(FrontWorld.LOST, FrontWorld.BACK);
        }
    }

    @Override
    public Generator<Errand> operations() {
        Generator<Change> changes = oneOf(
                GENERATIONS,
                sampledFrom("east", "west", "north", "south")
                        .flatMap(site ->
                                sampledFrom(0, 10, MOST_SECONDS_OF_A_DRAIN).map(over -> new Change.Drain(site, over))),
                sampledFrom("east", "west", "north", "south").map(Change.Undrain::new));
        return oneOf(changes.map(Errand.Operate::new), STRIKES, just(new Errand.Shop()));
    }

    @Override
    public List<Errand> demandedOperations() {
        return List.of(
                new Errand.Operate(new Change.Generation(LAST_GENERATION)),
                new Errand.Operate(new Change.Undrain("east")),
                new Errand.Operate(new Change.Undrain("west")),
                SOUTH_RISES,
                NORTH_DIES);
    }

    @Override
    public Node<ClusterMessage> node(NodeEnvironment<ClusterMessage> environment) {
        Machines known = machines;
        if (known == null) {
            known = new Machines(environment.nodes());
            machines = known;
        }
        return new FrontNode(environment, new SimulatedMember(environment, known, SETTINGS, ledger), world);
    }

    @Override
    public Client<ClusterMessage, Errand> client(ClientEnvironment<ClusterMessage, Long> environment) {
        return new FrontClient(environment, world);
    }

    /** Those of the core that serve. */
    private static List<FrontNode> fronts(Cluster<ClusterMessage> cluster) {
        List<FrontNode> fronts = new ArrayList<>();
        for (int number : cluster.core()) {
            if (FrontWorld.site(number) != null && cluster.node(number) instanceof FrontNode front) {
                fronts.add(front);
            }
        }
        return fronts;
    }

    @Override
    public void demands(Cluster<ClusterMessage> cluster, Demands demands) {
        List<String> sites = cluster.core().stream()
                .map(FrontWorld::site)
                .filter(site -> site != null)
                .distinct()
                .toList();
        demands.eventually(
                "all nodes end on one configuration, in which every site that has nodes takes clients", () -> {
                    List<FrontNode> fronts = fronts(cluster);
                    return !fronts.isEmpty()
                            && fronts.stream()
                                            .mapToLong(FrontNode::serving)
                                            .distinct()
                                            .count()
                                    == 1
                            && fronts.getFirst().serving() >= acknowledged
                            && fronts.stream().allMatch(front -> isOpen(front, sites));
                });
        demands.eventually(
                "workers, DNS and the kernel send clients to living endpoints only",
                () -> world.isDead("north") && fronts(cluster).stream().allMatch(FrontNode::knowsWhoLives));
        demands.eventually(
                "drains end",
                () -> fronts(cluster).stream()
                        .allMatch(front -> front.states().drained().values().stream()
                                .allMatch(share -> share == SiteStates.ALL_CLIENTS)));
    }

    private static boolean isOpen(FrontNode front, List<String> sites) {
        Configuration served = front.configuration();
        return served != null
                && served.sites().stream().noneMatch(site -> sites.contains(site.name()) && site.isDrained());
    }

    @Override
    public void judge(List<Call<Errand, Long>> history, Probes probes) {
        for (Call<Errand, Long> later : history) {
            if (!(later.outcome() instanceof Outcome.Returned<Long>(var after)) || after == 0) {
                continue;
            }
            acknowledged = Math.max(acknowledged, after);
            for (Call<Errand, Long> earlier : history) {
                if (earlier.endedOrder() < later.invokedOrder()
                        && earlier.outcome() instanceof Outcome.Returned<Long>(var before)) {
                    probes.always(before <= after, "revisions do not go back", () -> before + ", and later " + after);
                }
            }
        }
    }

    @Override
    public List<String> situations() {
        return List.of(FrontWorld.LOST);
    }
}
