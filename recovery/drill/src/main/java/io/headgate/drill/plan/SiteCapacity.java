package io.headgate.drill.plan;

import io.headgate.autoscale.control.CapacityRequest;
import io.headgate.autoscale.control.FailoverCapacity;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Connects a plan to the autoscaler of its fleet. Stateless. */
public final class SiteCapacity {
    private SiteCapacity() {}

    /** Reads the autoscaled pools. There are none for a plan with a configuration file, whose node has no store. */
    public static FailoverCapacity of(DrillPlan plan, Store store) {
        boolean isScaled = plan.configuration() == null
                && new ConfigRepository(store)
                        .newest().ids().stream().anyMatch(id -> id.kind().equals(ObjectKind.SCALING.key()));
        try {
            return new FailoverCapacity(
                    store,
                    isScaled
                            ? ScalingPlan.of(ProxyConfigSnapshot.read(
                                            plan, store, Path.of("").toAbsolutePath())
                                    .configuration())
                            : List.of());
        } catch (ConfigRejectedException _) {
            return new FailoverCapacity(store, List.of()); // The readiness checks report it.
        }
    }

    /**
     * Returns the request for the load that a run moves.
     *
     * @param id unique among all runs
     * @param from the run's source site
     */
    public static CapacityRequest request(String id, DrillPlan plan, RunKind kind, String from, Instant begun) {
        String to = from.equals(plan.from()) ? plan.to() : plan.from();
        return CapacityRequest.of(id, from, to, percent(plan, kind), kind == RunKind.FAILBACK, begun);
    }

    /** A run moves all clients, unless it only shifts a share. */
    private static int percent(DrillPlan plan, RunKind kind) {
        PracticeSchedule practice = plan.practice();
        if (kind != RunKind.FAILOVER) {
            return kind == RunKind.PRACTICE && practice != null ? practice.percent() : 100;
        }
        return plan.steps().stream()
                .filter(step -> step.scope().includes(kind))
                .mapToInt(step -> switch (step.action()) {
                    case StepAction.Shift(var percent, var _) -> percent;
                    case StepAction.Drain _, StepAction.Promote _ -> 100;
                    default -> 0;
                })
                .filter(percent -> percent > 0)
                .max()
                .orElse(100);
    }
}
