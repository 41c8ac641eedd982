package io.headgate.autoscale.control;

import io.headgate.base.task.TaskSupervisor;
import java.util.List;
import java.util.Map;

/** A fake node whose replicas are run by an external actuator that applies every scaling decision immediately. */
abstract class ScalingTestNode implements ScalingController.Node {
    @Override
    public TaskSupervisor tasks() {
        return new TaskSupervisor();
    }

    private final int found;

    /** @param found how many replicas there are before anybody decides */
    ScalingTestNode(int found) {
        this.found = found;
    }

    ActuationStatus follow(ScalingDecision order) {
        return ActuationStatus.DONE;
    }

    ActuationStatus follow(ScalingPlan plan, ScalingDecision order) {
        return follow(order);
    }

    @Override
    public long process() {
        return 1;
    }

    @Override
    public Map<String, List<ReplicaEndpoint>> replicas() {
        return Map.of();
    }

    @Override
    public Actuator actuator(ScalingPlan plan) {
        return new Actuator() {
            @Override
            public ActuationStatus follow(ScalingDecision order) {
                return ScalingTestNode.this.follow(plan, order);
            }

            @Override
            public boolean become(ScalingPlan next) {
                return true;
            }

            @Override
            public Integer found() {
                return found;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void hear(Map<String, ScalingDecision> orders, Map<String, Map<String, List<ReplicaEndpoint>>> replicas) {}

    @Override
    public void tell(ScalingPlan plan, ScalingDecision before, ScalingDecision now) {}
}
