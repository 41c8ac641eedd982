package io.headgate.server.simulation;

import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.replica.ClusterMessage;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Probes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The true state of a {@link RolloutScenario}, and the record of what its nodes did. Confined to the run's thread. */
final class RolloutWorld {
    /** Whether the nodes 1 and 4 run a release without rollouts. */
    final boolean isMixed;

    /** The generations that fail as candidates. */
    final Set<Integer> harmful = new HashSet<>();

    final List<Defect> defects = new ArrayList<>();
    final Set<Service> services = new LinkedHashSet<>();
    final Set<SavedCopy> savedCopies = new LinkedHashSet<>();
    final Map<Integer, LocalConfigCopy> disks = new HashMap<>();

    /** The trap for the next promotion, on whichever node; null for none. */
    TrappedClient.@Nullable Trap promotionTrap;

    /** Whether all faults have ended. */
    boolean isCalm;

    long outageEndNanos;

    private final Set<RolloutSituation> reached;
    private final List<String> history = new ArrayList<>();
    private @Nullable Cluster<ClusterMessage> cluster;
    private @Nullable Probes probes;
    private long ids;

    /**
     * A generation of a pool that a node rejects.
     *
     * @param isCuredByCandidate whether the node accepts it with any candidate
     */
    record Defect(String node, String pool, int generation, boolean isCuredByCandidate) {}

    /** A process has served a generation as the candidate of a rollout. */
    record Service(String node, String process, String rollout, int generation) {}

    /** A node has saved these objects as a revision. */
    record SavedCopy(long revision, SortedMap<String, String> objects) {}

    /** @param reached receives the situations of the run */
    RolloutWorld(boolean isMixed, Set<RolloutSituation> reached) {
        this.isMixed = isMixed;
        this.reached = reached;
    }

    void observe(Cluster<ClusterMessage> observed, Probes runProbes) {
        cluster = observed;
        probes = runProbes;
    }

    void check(boolean condition, String invariant, Object detail) {
        Objects.requireNonNull(probes).always(condition, invariant, () -> detail + "\n" + String.join("\n", history));
    }

    void reach(RolloutSituation situation) {
        reached.add(situation);
        Objects.requireNonNull(probes).reachable(situation.words);
        log(situation.words);
    }

    /** Adds a line to the short history that accompanies a violation. */
    void log(String line) {
        history.add(Duration.ofNanos(nowNanos()).toMillis() + " ms: " + line);
    }

    long nowNanos() {
        return cluster == null ? 0 : cluster.nowNanos();
    }

    /** Returns whether the simulator's own faults have ended. */
    boolean isHealed() {
        return cluster != null && !cluster.core().isEmpty();
    }

    boolean isOlder(int machine) {
        return isMixed && machine % 3 == 1;
    }

    boolean rejects(String node, Map<String, String> objects, boolean hasCandidate) {
        return defects.stream()
                .anyMatch(defect -> defect.node.equals(node)
                        && RolloutFiles.generation(objects, defect.pool) == defect.generation
                        && !(defect.isCuredByCandidate && hasCandidate));
    }

    /** Returns the running nodes. */
    List<RolloutNode> nodes() {
        List<RolloutNode> nodes = new ArrayList<>();
        for (int number = 0; cluster != null && number < cluster.nodes(); number++) {
            if (cluster.node(number) instanceof RolloutNode node) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    long nextId() {
        return ++ids;
    }
}
