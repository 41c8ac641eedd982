package io.headgate.autoscale;

import io.headgate.autoscale.activation.ActivationQueues;
import io.headgate.autoscale.activation.DemandSampler;
import io.headgate.autoscale.activation.QueueLoad;
import io.headgate.autoscale.actuator.CommandLedger;
import io.headgate.autoscale.handover.HandoverDirectory;
import io.headgate.autoscale.handover.PoolOffer;
import io.headgate.autoscale.handover.PredecessorLinks;
import io.headgate.autoscale.handover.SuccessorLink;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.proxy.Proxy;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects autoscaling to the other processes of the node, as {@link io.headgate.autoscale.handover} describes. It is
 * created for a handover. One thread at a time calls its methods, except for {@link #isUsedByPredecessor}.
 */
final class ScalingHandover {
    /** Adds at most twice this to a cold start. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final long process = ProcessHandle.current().pid();
    private final Autoscaler.Environment environment;
    private final Parts parts;
    private final HandoverDirectory directory;

    /** Null unless this process has replaced one that scales. Read by any thread. */
    private volatile @Nullable PredecessorLinks predecessors;

    /** Null unless this process scales and has been replaced. */
    private @Nullable SuccessorLink successor;

    private @Nullable SupervisedTask task;

    /**
     * The parts of the autoscaler.
     *
     * @param served returns the served configuration; null before the first
     * @param pollNow runs the control loop; must not block
     */
    record Parts(
            ActivationQueues queues,
            DemandSampler demand,
            ScaledPoolEndpoints pools,
            CommandLedger commands,
            Supplier<@Nullable Configuration> served,
            Runnable pollNow,
            TaskSupervisor tasks) {}

    ScalingHandover(Autoscaler.Environment environment, Parts parts) {
        this.environment = environment;
        this.parts = parts;
        directory = new HandoverDirectory(
                environment.data().resolve("scaling").resolve("handover-" + environment.stateName()));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // In the new process.

    /** Starts from the old process's decisions, because clients arrive before the control loop runs. */
    void inheritDecisions(long predecessor) {
        attempt(() -> {
            var decisions = directory.takeDecisions(predecessor);
            if (decisions != null) {
                parts.pools().hear(decisions);
            }
        });
    }

    /** Reads the reports of the replaced processes. Call it before the control loop starts. */
    void takeOver() {
        attempt(() -> {
            List<Long> reporters = directory.reporters();
            if (!reporters.isEmpty()) {
                var links = new PredecessorLinks(directory, reporters, new NewestProcess());
                predecessors = links;
                repeat(links::poll);
            }
        });
    }

    boolean isUsedByPredecessor(String endpointId) {
        PredecessorLinks links = predecessors;
        return links != null && links.uses(endpointId);
    }

    boolean hasPredecessorWithRequests() {
        PredecessorLinks links = predecessors;
        return links != null && links.haveRequests();
    }

    private final class NewestProcess implements PredecessorLinks.Owner {
        @Override
        public PoolOffer offer(Set<String> pools) {
            Configuration served = parts.served().get();
            List<PoolConfig> all = served == null ? List.of() : served.pools();
            return PoolOffer.of(
                    all.stream().filter(pool -> pools.contains(pool.name())).toList(),
                    parts.queues().paused());
        }

        @Override
        public void addLoads(Map<String, QueueLoad> loads) {
            parts.demand().addOtherProcesses(loads);
        }

        @Override
        public void inherit(Map<String, CommandLedger.Entry> commands, boolean hasExited) {
            parts.commands().inherit(commands, hasExited);
            parts.pollNow().run();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // In the old process.

    void saveDecisions() {
        attempt(() -> directory.writeDecisions(process, parts.pools().snapshot()));
    }

    void cancel() {
        attempt(() -> directory.takeDecisions(process));
    }

    /** Writes the first report, which the successor reads as soon as this returns. */
    void leave(Proxy proxy) {
        stopPolling();
        PredecessorLinks links = predecessors;
        if (links != null) {
            links.letGo();
        }
        Set<String> pools = parts.queues().scaledPools();
        if (pools.isEmpty()) {
            return;
        }
        // A replaced process gets no results from other nodes.
        proxy.unshareHealth(pools);
        proxy.reassignHealthChecks();
        boolean isLinked = attempt(() -> {
            var link = new SuccessorLink(directory, process, new ReplacedProcess(proxy, pools), System.nanoTime());
            successor = link;
            repeat(() -> {
                link.poll(System.nanoTime());
                return true;
            });
        });
        if (!isLinked) {
            parts.queues().abandon(_ -> true);
        }
    }

    private final class ReplacedProcess implements SuccessorLink.Owner {
        private final Proxy proxy;
        private final Set<String> pools;

        ReplacedProcess(Proxy proxy, Set<String> pools) {
            this.proxy = proxy;
            this.pools = pools;
        }

        @Override
        public Set<String> pools() {
            return pools;
        }

        @Override
        public Map<String, QueueLoad> loads() {
            return parts.demand().ownLoads();
        }

        @Override
        public Set<String> servedEndpoints() {
            Set<String> ids = new HashSet<>(parts.pools().suppliedFromOffers());
            ids.addAll(parts.queues().servedEndpoints());
            return ids;
        }

        @Override
        public Set<String> busyEndpoints() {
            Set<String> ids = new HashSet<>();
            if (loads().values().stream().anyMatch(load -> load.inProgress() > load.waiting())) {
                var stats = proxy.stats().endpoints();
                for (String pool : pools) {
                    stats.getOrDefault(pool, Map.of()).forEach((id, endpoint) -> {
                        if (endpoint.inFlight() > 0) {
                            ids.add(id);
                        }
                    });
                }
            }
            return ids;
        }

        @Override
        public Map<String, CommandLedger.Entry> commands() {
            return parts.commands().entries();
        }

        @Override
        public void follow(PoolOffer offer) {
            parts.pools().follow(offer.pools());
            environment.changed().run();
            parts.queues().pause(offer.paused());
            parts.queues().abandon(pool -> !offer.pools().containsKey(pool));
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // In both.

    /** Waits for the scaling commands of a replaced process, after its requests. Returns whether they ended in time. */
    boolean drain(Duration timeout) throws InterruptedException {
        if (successor == null) {
            return true;
        }
        successor.stopAdmitting();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (parts.commands().isRunning()) {
            if (deadlineNanos - System.nanoTime() <= 0) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    /** Ends the exchange. The proxy must still be open. */
    void close() {
        stopPolling();
        PredecessorLinks links = predecessors;
        if (links != null) {
            attempt(links::withdraw);
        }
        SuccessorLink link = successor;
        successor = null;
        if (link != null) {
            // The last report must show a killed command as unfinished, not as failed.
            attempt(() -> link.close(parts.commands()::killRunning));
        }
    }

    @FunctionalInterface
    private interface Poll {
        /** Returns whether to poll again. */
        boolean run() throws IOException;
    }

    /** Polls once on this thread, and then on a task, also if the first poll has failed. */
    private void repeat(Poll poll) throws IOException {
        SupervisedTask next =
                parts.tasks().task("scaling-handover", () -> poll.run() ? POLL_INTERVAL : SupervisedTask.UNTIL_WOKEN);
        task = next;
        try {
            boolean _ = poll.run();
        } finally {
            next.wake();
        }
    }

    /** Does not interrupt a poll, because that would close its files. */
    private void stopPolling() {
        if (task != null) {
            task.finish(Duration.ofSeconds(1));
            task = null;
        }
    }

    @FunctionalInterface
    private interface FileAccess {
        void run() throws IOException;
    }

    /** A failure costs only the waiting requests, so it does not fail the handover. */
    private boolean attempt(FileAccess access) {
        try {
            access.run();
            return true;
        } catch (IOException e) {
            environment
                    .events()
                    .publish(
                            NodeEvent.Kind.PROBLEM,
                            "cannot share the scaling state with the other process of the handover, so requests that"
                                    + " wait for a cold start may fail: " + ErrorText.of(e));
            return false;
        }
    }
}
