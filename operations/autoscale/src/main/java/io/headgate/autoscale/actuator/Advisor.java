package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.Order;
import io.headgate.autoscale.control.Plan;
import io.headgate.autoscale.control.Standing;

/** Changes nothing: what it is told stands in the log and in the status. */
public final class Advisor implements Actuator {
    private Plan plan;

    public Advisor(Plan plan) {
        this.plan = plan;
    }

    @Override
    public Standing follow(Order order) {
        return Standing.DONE;
    }

    @Override
    public boolean become(Plan next) {
        plan = next;
        return next.isAdvice();
    }

    @Override
    public Integer found() {
        return plan.listed();
    }

    @Override
    public void close() {}
}
