package io.headgate.autoscale.control;

import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.base.task.TaskSupervisor;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that the scaling leader keeps for one target while it holds the lease. Confined to the controller thread.
 */
final class ControlledTarget {
    private final long token;
    private final TargetSizer demand;

    /** Null until a usage source is available. */
    private @Nullable UsagePoller measurer;

    private long keptMillis;

    /** @param token of the turn */
    ControlledTarget(long token, TargetSizer demand, long nowMillis) {
        this.token = token;
        this.demand = demand;
        keptMillis = nowMillis;
    }

    long token() {
        return token;
    }

    TargetSizer demand() {
        return demand;
    }

    /** When the store was last told what is known of the load. */
    long keptMillis() {
        return keptMillis;
    }

    void kept(long nowMillis) {
        keptMillis = nowMillis;
    }

    /**
     * Passes the replicas' usage to the sizer, if there is a new reading.
     *
     * @param source returns null while no usage source is available
     */
    void measure(Supplier<@Nullable UsageSource> source, Instant now, TaskSupervisor tasks) {
        UsagePoller its = measurer;
        if (its == null) {
            UsageSource found = source.get();
            if (found == null) {
                return;
            }
            its = new UsagePoller(demand, found, tasks);
            measurer = its;
        }
        UsagePoller.Found found = its.take(now);
        if (found != null) {
            demand.measured(found.reading(), found.kills(), now.toEpochMilli());
        }
    }

    void end() {
        if (measurer != null) {
            measurer.close();
        }
    }
}
