package io.headgate.autoscale.forecast;

import static io.headgate.autoscale.forecast.LoadEstimator.DAILY_PATTERN;
import static io.headgate.autoscale.forecast.LoadEstimator.DAY_MEAN;
import static io.headgate.autoscale.forecast.LoadEstimator.DAY_PEAK;
import static io.headgate.autoscale.forecast.LoadEstimator.RECENT_PEAK;
import static io.headgate.autoscale.forecast.LoadEstimator.SCALED_PATTERN;
import static io.headgate.autoscale.forecast.LoadEstimator.WEEK_PEAK;

import java.util.ArrayList;
import java.util.List;

/** The rules among which a forecast chooses, and the prices by which it compares their results. */
public enum RuleSet {
    /** Rules that always cover the present load and hardly ever reverse. A large budget mostly stays unused. */
    CAUTIOUS(/* version= */ 1, /* overrunPrice= */ 0.2),
    /** Rules that follow the load closely, or stay below its peaks, so that they can use any budget. */
    SPENDING(/* version= */ 2, /* overrunPrice= */ 1),
    /** The same for a load that cannot exceed the size, such as CPU under a limit. They stay above that load. */
    SPENDING_BELOW_LIMIT(/* version= */ 2, /* overrunPrice= */ 1);

    /** Usage with a limit stops just below the size, however great the demand is. */
    private static final double SATURATED = 0.97;

    private static final double[] HEADROOMS = {1, 1.05, 1.1, 1.15, 1.25, 1.4, 1.6, 1.85, 2.2, 2.7, 3.5, 5, 7, 10};
    private static final double[] RECENT_HEADROOMS = {1.03, 1.07, 1.12, 1.2, 1.35, 1.6, 2, 1, 0.96, 0.92, 0.87, 0.8};
    private static final double[] SCALED_HEADROOMS = {1.04, 1.08, 1.13, 1.2, 1.3, 1.45, 1.7, 1, 0.96, 0.92};
    private static final double[] PEAK_HEADROOMS = {1, 1.1, 1.25, 1.5, 2, 3, 0.9, 0.8};

    /** Losing all of a small budget counts as paying for this fraction of the load in capacity. */
    private static final double LOSS_PRICE = 0.1;

    private static final double FREE_BUDGET = 0.02;

    /** The fraction of its capacity that each reversal a day adds to the cost of a rule. */
    private static final double REVERSAL_PRICE = 0.025;

    /** Each reversal a day beyond {@link #USUAL_REVERSALS} adds this fraction too. */
    private static final double EXCESS_REVERSAL_PRICE = 0.2;

    private static final double USUAL_REVERSALS = 1.8;

    /**
     * A rule may leave this multiple of the budget's square root unserved without scaling up: 4% of the load for a
     * budget of 0.1%, and 18% for 2%. The part of a smooth peak above a level grows faster than its height.
     */
    private static final double SHORTFALL_PER_ROOT = 1.3;

    private final byte version;
    private final double overrunPrice;

    /**
     * Creates a set.
     *
     * @param version identifies the stored form, which depends on the number and the order of the rules
     * @param overrunPrice a rule that loses twice the budget counts as if it had paid for this fraction of the load in
     *     addition. With a hard limit, one burst that nothing could predict would multiply the size.
     */
    RuleSet(int version, double overrunPrice) {
        this.version = (byte) version;
        this.overrunPrice = overrunPrice;
    }

    byte version() {
        return version;
    }

    /** Returns the rules, in the order of preference among equally good ones. */
    List<SizingRule> rules() {
        var rules = new ArrayList<SizingRule>();
        if (this == CAUTIOUS) {
            for (LoadEstimator estimator : List.of(RECENT_PEAK, DAY_MEAN, DAILY_PATTERN, DAY_PEAK, WEEK_PEAK)) {
                add(rules, estimator, HEADROOMS, ResizeStyle.CAUTIOUS);
            }
            return rules;
        }
        for (ResizeStyle style : List.of(ResizeStyle.HOLDING, ResizeStyle.RELEASING, ResizeStyle.TRACKING)) {
            add(rules, RECENT_PEAK, RECENT_HEADROOMS, style);
        }
        add(rules, SCALED_PATTERN, SCALED_HEADROOMS, ResizeStyle.RELEASING);
        add(rules, SCALED_PATTERN, SCALED_HEADROOMS, ResizeStyle.TRACKING);
        add(rules, DAY_MEAN, HEADROOMS, ResizeStyle.STEADY);
        add(rules, DAILY_PATTERN, HEADROOMS, ResizeStyle.STEADY);
        add(rules, DAY_PEAK, PEAK_HEADROOMS, ResizeStyle.STEADY);
        add(rules, WEEK_PEAK, PEAK_HEADROOMS, ResizeStyle.STEADY);
        return rules;
    }

    private void add(List<SizingRule> rules, LoadEstimator estimator, double[] headrooms, ResizeStyle style) {
        for (double headroom : headrooms) {
            double maxUtilisation = this == SPENDING ? 1 / Math.min(1, headroom) : SATURATED;
            rules.add(new SizingRule(estimator, headroom, maxUtilisation, style));
        }
    }

    /** Returns whether the replays round sizes as the target does and count their reversals. */
    boolean spendsBudget() {
        return this != CAUTIOUS;
    }

    /** Returns the capacity that a unit of load lost beyond the budget counts as in addition. */
    double overrunPrice(double lossBudget) {
        return overrunPrice / lossBudget;
    }

    /**
     * Returns the capacity that any unit of lost load counts as. Without it, a rule would use the rest of a budget to
     * save next to nothing. The price falls as the budget rises, and is 0 from {@link #FREE_BUDGET} on.
     */
    double lossPrice(double lossBudget) {
        return spendsBudget() ? LOSS_PRICE * Math.max(0, 1 / lossBudget - 1 / FREE_BUDGET) : 0;
    }

    /** Returns the factor by which a rule's reversals multiply its cost. */
    double reversalFactor(double perDay) {
        return spendsBudget()
                ? 1 + REVERSAL_PRICE * perDay + EXCESS_REVERSAL_PRICE * Math.max(0, perDay - USUAL_REVERSALS)
                : 1;
    }

    /** Returns the greatest {@link SizingRule#maxUtilisation} that a budget admits. */
    static double maxUtilisation(double lossBudget) {
        return 1 / Math.max(0.5, 1 - SHORTFALL_PER_ROOT * Math.sqrt(lossBudget));
    }
}
