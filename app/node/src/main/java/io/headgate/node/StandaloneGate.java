package io.headgate.node;

import io.headgate.component.NodeContext;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.ConfigResult;
import io.headgate.process.MaintenanceThread;
import io.headgate.rollout.probation.ImpactReview;
import io.headgate.rollout.probation.ProbationComponent;
import io.headgate.rollout.probation.ProbationEnvironment;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Adds the {@link ProbationComponent} to a standalone node once its file has a rollout policy, or had one in an earlier
 * process. Until then, every file is activated as it is read. {@link #admit} is confined to the thread that changes the
 * configuration; any thread may call the rest.
 */
final class StandaloneGate implements ConfigReloader.Gate {
    private final NodeContext context;
    private final ServingNode node;
    private final ConfigReloader reloader;

    private volatile @Nullable ProbationComponent probation;
    private boolean hasWarned;

    StandaloneGate(ServingNode node, ConfigReloader reloader) {
        context = node.context();
        this.node = node;
        this.reloader = reloader;
    }

    @Override
    public boolean admit(ConfigResult read) {
        boolean hasPolicy = read instanceof ConfigResult.Valid valid
                && valid.configuration().rollout() != null;
        if (node.kubernetes() != null) {
            if (hasPolicy && !hasWarned) {
                hasWarned = true;
                context.events()
                        .publish(
                                NodeEvent.Kind.PROBLEM,
                                context.file()
                                        + ": the key rollout has no effect with --kubernetes; changes apply directly");
            }
        } else if (probation == null && (hasPolicy || (reloader.revision() == 0 && Files.exists(stateFile())))) {
            probation = start();
        }
        ProbationComponent started = probation;
        return started == null ? reloader.activate(read) : started.admit(read);
    }

    private Path stateFile() {
        return context.data().resolve("accepted").resolve(context.stateName() + ".yaml");
    }

    private ProbationComponent start() {
        var review = new ImpactReview(context, node::recentQueries);
        node.components().add(review);
        var started = new ProbationComponent(new ProbationEnvironment(
                context.file(),
                context.data(),
                stateFile(),
                context.isSuccessor(),
                reloader,
                node::counters,
                review,
                node.candidateObserver(),
                context.events(),
                InstantSource.system(),
                System::nanoTime));
        node.components().add(started);
        return started;
    }

    /** Describes the change whose result a handover should wait for; null if there is none. */
    @Nullable
    String pendingChange(MaintenanceThread maintenance) throws IOException {
        ProbationComponent started = probation;
        if (started == null) {
            return null;
        }
        // A service is often reloaded right after an edit, which the node may not have seen yet.
        try (var _ = maintenance.hold()) {
            return reloader.hasChanged() ? "reloading " + context.file() : started.pending();
        }
    }

    /** Returns why a process that starts now would not serve the file; null if it would. */
    @Nullable
    String whyNotAccepted() {
        ProbationComponent started = probation;
        return started == null ? null : started.whyNotAccepted();
    }

    void stopJudging() {
        ProbationComponent started = probation;
        if (started != null) {
            started.stopJudging();
        }
    }
}
