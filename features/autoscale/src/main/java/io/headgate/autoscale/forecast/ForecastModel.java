package io.headgate.autoscale.forecast;

import java.util.function.DoubleUnaryOperator;

/**
 * The properties of a target with which a {@link LoadForecast} simulates its rules.
 *
 * @param startUpMinutes the time from a decision until new capacity serves
 * @param rounding rounds up to a size that the target can have, and never returns less than its argument; {@link
 *     RuleSet#CAUTIOUS} ignores it
 */
public record ForecastModel(RuleSet rules, int startUpMinutes, DoubleUnaryOperator rounding) {
    public ForecastModel {
        rounding = rules.spendsBudget() ? rounding : DoubleUnaryOperator.identity();
    }
}
