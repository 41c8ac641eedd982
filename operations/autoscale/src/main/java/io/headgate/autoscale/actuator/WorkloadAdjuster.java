package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.ScalingDecision;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes one dimension of a Kubernetes workload: its replica count or its pod size. Blocking; confined to
 * one thread.
 */
public interface WorkloadAdjuster {
    /**
     * How a workload was found.
     *
     * @param size that it has; null before it is known
     * @param standing of the order that was carried out
     * @param selector of its pods; nothing before it is known
     */
    record Found(@Nullable Integer size, ActuationStatus standing, String selector) {
        static final Found NOTHING = new Found(null, ActuationStatus.WORKING, "");
    }

    /** What there is before anything was ordered. */
    Found look() throws InterruptedException, IOException;

    /** Orders it, unless somebody else steers that, and says how it stands. */
    Found carryOut(ScalingDecision order) throws InterruptedException, IOException;
}
