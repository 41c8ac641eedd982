package io.headgate.server.simulation;

import io.headgate.replica.ClusterMessage;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Environment;
import io.headgate.simulation.Probes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The state of one run of a {@link SqlScenario} that no single node knows. Confined to the run. */
final class SqlWorld {
    /** The rare situations that runs must reach. */
    enum Situation {
        UNKNOWN_COMMIT("the outcome of a commit is unknown"),
        CONFLICT("a transaction above READ COMMITTED has a conflict"),
        ORPHAN("a foreign key rejects a change"),
        DUPLICATE("a unique index rejects a row"),
        DEADLOCK("a deadlock fails a transaction"),
        WAIT_ACROSS_NODES("a session waits for a lock of another node"),
        LOST_LOCK("a statement fails because its transaction has lost its locks"),
        REJECTED_COMMIT("a READ COMMITTED commit fails its validation"),
        OWNER_EXPIRES("the locks of a dead node are released after their TTL"),
        LARGE_COMMIT("a transaction beyond one commit succeeds"),
        INTERRUPTED_MERGE("a node crashes during the merge of a large transaction");

        final String description;

        Situation(String description) {
            this.description = description;
        }
    }

    private final boolean hasFaults;
    private final boolean hasReadCommitted;

    /** The process of each session, at its process id minus 1. */
    private final List<SqlNode> sessions = new ArrayList<>();

    private final Map<Integer, SqlErrand> errands = new HashMap<>();
    private final Map<Integer, SqlNode> running = new HashMap<>();
    private final Map<SqlNode, Long> deathNanos = new HashMap<>();
    private Consumer<Situation> listener = _ -> {};
    private List<Integer> core = List.of();
    private long healedNanos;
    private long nowNanos;
    private boolean hasTables;

    SqlWorld(boolean hasFaults, boolean hasReadCommitted) {
        this.hasFaults = hasFaults;
        this.hasReadCommitted = hasReadCommitted;
    }

    boolean hasFaults() {
        return hasFaults;
    }

    boolean hasReadCommitted() {
        return hasReadCommitted;
    }

    boolean hasTables() {
        return hasTables;
    }

    void tablesExist() {
        hasTables = true;
    }

    void reach(Situation situation, Environment<?> environment) {
        listener.accept(situation);
        environment.probes().reachable(situation.description);
    }

    void onReaching(Consumer<Situation> listener) {
        this.listener = listener;
    }

    /** Returns the process id of a new session, which no other session of the run has. */
    int open(SqlNode node) {
        sessions.add(node);
        return sessions.size();
    }

    void begin(int processId, SqlErrand errand) {
        errands.put(processId, errand);
    }

    int nodeOf(int processId) {
        return sessions.get(processId - 1).number();
    }

    /** Checks a cycle before its victim releases any lock. Under faults, it may have an abandoned transaction. */
    void checkDeadlock(List<Integer> processIds, Probes probes) {
        List<SqlErrand> cycle = processIds.stream().map(errands::get).toList();
        probes.always(
                hasFaults || cycle.stream().anyMatch(SqlErrand::breaksLockOrder),
                "transactions that lock in one order do not deadlock",
                cycle::toString);
    }

    void observe(Cluster<ClusterMessage> cluster) {
        nowNanos = cluster.nowNanos();
        for (int number = 0; number < cluster.nodes(); number++) {
            SqlNode node = (SqlNode) cluster.node(number);
            SqlNode before = node == null ? running.remove(number) : running.put(number, node);
            if (before != null && before != node) {
                deathNanos.put(before, nowNanos);
            }
        }
    }

    void heal(Cluster<ClusterMessage> cluster) {
        core = cluster.core();
        healedNanos = cluster.nowNanos();
    }

    boolean isHealed() {
        return !core.isEmpty();
    }

    /** Returns 0 for a node that may still have faults. */
    long nanosSinceHealing(int node) {
        return core.contains(node) ? nowNanos - healedNanos : 0;
    }

    /** Returns 0 while the session's process runs. */
    long nanosSinceDeath(int processId) {
        return nowNanos - deathNanos.getOrDefault(sessions.get(processId - 1), nowNanos);
    }
}
