package io.headgate.autoscale.control;

import java.util.List;
import java.util.Map;

/** A node whose replicas somebody else runs, who does at once whatever is asked. */
abstract class TestNode implements ScalingLoop.Node {
    private final int found;

    /** @param found how many replicas there are before anybody decides */
    TestNode(int found) {
        this.found = found;
    }

    Standing follow(Order order) {
        return Standing.DONE;
    }

    @Override
    public long process() {
        return 1;
    }

    @Override
    public Map<String, List<Replica>> replicas() {
        return Map.of();
    }

    @Override
    public Actuator actuator(Plan plan) {
        return new Actuator() {
            @Override
            public Standing follow(Order order) {
                return TestNode.this.follow(order);
            }

            @Override
            public boolean become(Plan next) {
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
    public void hear(Map<String, Order> orders, Map<String, Map<String, List<Replica>>> replicas) {}

    @Override
    public void tell(Plan plan, Order before, Order now) {}
}
