package io.headgate.server.simulation;

import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.store.Store;
import java.util.List;

/** The surroundings of a {@link ScalingNode}: its configuration, clients, operators and the replicas of pool "api". */
interface ScaledSystem {
    List<ScalingPlan> plans();

    /** Returns the requests in flight at a node, which is about to report them. */
    int tell(int node);

    /** Returns the replicas of a target that pass the nodes' health checks. */
    default int readyReplicas(ScalingPlan plan) {
        return 0;
    }

    Actuator actuator(int node, ScalingPlan plan);

    /** Stores what operators have asked of a node. It is called again if the result is unknown. */
    void writeRequests(int node, Store store, long wallMillis);

    /** Observes a decision that a node has stored. */
    default void decided(int node, ScalingDecision before, ScalingDecision now) {}
}
