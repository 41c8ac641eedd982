package io.headgate.consensus;

import io.headgate.simulation.Terms;

/** A cluster of five members with flexible quorums: four to elect a leader and two to decide. */
public class FlexibleScenario extends ClusterScenario {
    public FlexibleScenario() {
        super(new ClusterPlan(5, ClusterPlan.FLEXIBLE, SETTINGS), 5);
    }

    /** Without the one of most weight, or with one voter less, three are not enough. */
    @Override
    public Terms terms() {
        return super.terms().core(_ -> 4);
    }
}
