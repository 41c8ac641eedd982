package io.headgate.autoscale.forecast;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.function.DoubleUnaryOperator;

/** The size that a {@link ForecastPolicy} proposes, and its reason. Immutable. */
public final class ForecastProposal {
    private static final MathContext SHOWN_DIGITS = new MathContext(3);

    private final RuleChoice choice;
    private final LoadOutlook outlook;
    private final double load;
    private final double before;
    private final DoubleUnaryOperator rounding;
    private final double size;

    ForecastProposal(
            RuleChoice choice,
            LoadOutlook outlook,
            double load,
            double before,
            long heldMinutes,
            DoubleUnaryOperator rounding) {
        this.choice = choice;
        this.outlook = outlook;
        this.load = load;
        this.before = before;
        this.rounding = rounding;
        size = choice.rule().next(outlook, load, before, heldMinutes, rounding);
    }

    /** Returns the current size for no change. The caller rounds any other size up to one that is allowed. */
    public double size() {
        return size;
    }

    /** Returns the load up to which a size that this proposal keeps is also kept in the rest of the slot. */
    public double loadCovered() {
        return choice.rule().loadCovered(before);
    }

    /** Returns the reason as one sentence, without a full stop. Loads in it are in units of size. */
    public String explanation() {
        SizingRule rule = choice.rule();
        return decidingFact(rule) + ", and the best rule for a loss budget of " + percent(choice.lossBudget()) + " is "
                + rule.estimator().description() + (rule.headroom() < 1 ? " minus " : " plus ")
                + percent(Math.abs(rule.headroom() - 1))
                + ", which would have lost " + percent(choice.loss());
    }

    private String decidingFact(SizingRule rule) {
        if (size == before && rule.next(outlook, load, before, /* heldMinutes= */ -1, rounding) < before) {
            return "the last increase was less than " + SizingRule.HOLD_MINUTES / 60 + " hours ago";
        }
        double required = rule.required(outlook, load);
        double expected = rule.style().expectedPeak(outlook);
        if (size <= before && rule.style().floor(outlook) > Math.max(required, expected)) {
            return "the load reached " + shown(outlook.lastPeak()) + " in the last two hours";
        }
        if (expected > required && (size <= before || rule.style().scalesAhead())) {
            return "the load usually reaches " + shown(expected) + " in the next hours";
        }
        double estimate = outlook.estimate(rule.estimator(), load);
        return required > rule.headroom() * estimate
                ? "the load is " + shown(load)
                : "the estimated load is " + shown(estimate);
    }

    private static String percent(double fraction) {
        return shown(100 * fraction) + "%";
    }

    /** Returns three significant digits, and no digits beyond the fourth decimal place. */
    private static String shown(double value) {
        BigDecimal rounded = BigDecimal.valueOf(Math.rint(value * 1e4) / 1e4).round(SHOWN_DIGITS);
        return rounded.stripTrailingZeros().toPlainString();
    }
}
