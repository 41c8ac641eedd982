package io.headgate.autoscale.backtest;

import static io.headgate.autoscale.backtest.PolicyKind.AUTOPILOT;
import static io.headgate.autoscale.backtest.PolicyKind.FORECAST;
import static io.headgate.autoscale.backtest.PolicyKind.HPA;
import static io.headgate.autoscale.backtest.PolicyKind.STATIC;
import static io.headgate.autoscale.backtest.PolicyKind.TWO_WINDOWS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.autoscale.backtest.BacktestReport.Outcome;
import io.headgate.autoscale.backtest.BacktestReport.Service;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BacktestConclusionTest {
    private static Outcome serves(PolicyKind policy, double cost) {
        return new Outcome(policy.toString(), "", cost, 0, 0, 0, 0, 0, 10 * cost, /* withinBudget= */ true);
    }

    /** An outcome that misses the budget, and is cheaper than all that serve the load. */
    private static Outcome loses(PolicyKind policy, double percent) {
        return new Outcome(policy.toString(), "", 0.5, percent, 0, 0, 0, 0, 5, /* withinBudget= */ false);
    }

    private static BacktestReport report(List<String> units, Outcome... best) {
        List<Service> services = units.stream()
                .map(unit -> new Service("api", 1, 7, 100, 1, null, unit, 20, 20))
                .toList();
        return new BacktestReport(0.1, 3, 1800, services, List.of(best), List.of(best), List.of(), "");
    }

    private static BacktestConclusion conclusion(Outcome... best) {
        return new BacktestConclusion(report(List.of(""), best), null);
    }

    @Test
    void aWinIsComparedWithTheBestAlternativeTheHpaAndFixedProvisioning() {
        var conclusion = conclusion(
                serves(FORECAST, 1.5), serves(TWO_WINDOWS, 4), serves(HPA, 3), serves(AUTOPILOT, 2), serves(STATIC, 6));

        assertThat(conclusion.sentences())
                .containsExactly(
                        "Headgate's forecast policy is the cheapest way to serve 99.9% of this load.",
                        "It costs 25% less than Autopilot (the best alternative), 50% less than the Kubernetes HPA and"
                                + " 75% less than fixed provisioning.");
    }

    @Test
    void aCheaperAlternativeIsNamedFirst() {
        var conclusion = conclusion(loses(FORECAST, 1), serves(TWO_WINDOWS, 1.5), serves(HPA, 1.2), serves(STATIC, 2));

        assertThat(conclusion.sentences())
                .containsExactly(
                        "The Kubernetes HPA is the cheapest way to serve 99.9% of this load.",
                        "Headgate's two-window policy costs 25% more than the Kubernetes HPA and 25% less than fixed"
                                + " provisioning.");
    }

    @Test
    void aTieIsNotAWinAndAPolicyThatMissesTheBudgetIsNotCompared() {
        var conclusion = conclusion(serves(FORECAST, 1.999), loses(HPA, 2), serves(STATIC, 2));

        assertThat(conclusion.sentences())
                .containsExactly(
                        "Headgate's forecast policy is as cheap as any other way to serve 99.9% of this load.",
                        "It costs the same as fixed provisioning (the best alternative); the Kubernetes HPA misses that"
                                + " goal with every setting.");
    }

    @Test
    void headgateMayBeAloneWithinTheBudget() {
        assertThat(conclusion(serves(FORECAST, 2), loses(HPA, 2), loses(STATIC, 0.25))
                        .comparison())
                .isEqualTo("Every alternative misses that goal: the closest (fixed provisioning) leaves 0.25%"
                        + " unserved.");
    }

    @Test
    void aMissOfHeadgatesPoliciesClaimsNoSavings() {
        BacktestReport report =
                report(List.of(""), loses(FORECAST, 0.4), loses(TWO_WINDOWS, 0.3), loses(HPA, 2), serves(STATIC, 8));
        var conclusion = new BacktestConclusion(report, new CapacityPrice(1, "EUR"));

        assertThat(conclusion.sentences())
                .containsExactly(
                        "Fixed provisioning is the cheapest way to serve 99.9% of this load.",
                        "At best, Headgate's two-window policy leaves 0.3% unserved, so it misses that goal.",
                        "To compare costs, allow more unserved load (--lost) or a faster start (--start-up).");
        assertThat(conclusion.configurationCaption()).contains("still leaves 0.3% of the load unserved");
    }

    @Test
    void aFarCheaperSettingThatLosesLittleMoreIsNamed() {
        var cheap = new Outcome("forecast", "budget 0.1%", 0.05, 0.3, 0, 0, 0, 0, 1, /* withinBudget= */ false);
        var reckless = new Outcome("forecast", "budget 2%", 0.01, 0.5, 0, 0, 0, 0, 1, /* withinBudget= */ false);

        assertThat(conclusion(loses(TWO_WINDOWS, 0.2), cheap, reckless, loses(HPA, 2), loses(STATIC, 1))
                        .remarks())
                .startsWith("That setting is expensive: Headgate's forecast policy with budget 0.1% costs 90% less, and"
                        + " leaves 0.3% unserved.");
    }

    @Test
    void noPolicyMayKeepTheBudget() {
        assertThat(conclusion(loses(FORECAST, 0.4), loses(HPA, 2), loses(STATIC, 0.2))
                        .sentences())
                .startsWith(
                        "No policy serves 99.9% of this load.",
                        "At best, Headgate's forecast policy leaves 0.4% unserved, and the closest alternative (fixed"
                                + " provisioning) 0.2%.");
    }

    @Test
    void amountsAreTheCapacityTimesThePriceAndNeedOneUnit() {
        Outcome[] best = {serves(FORECAST, 1), serves(HPA, 2), loses(STATIC, 1)};
        var price = new CapacityPrice(0.1, "$");

        assertThat(new BacktestConclusion(report(List.of(""), best), price).remarks())
                .containsExactly("At $0.1 per unit and hour, capacity costs $730 a month with Headgate, against $1,460"
                        + " with the Kubernetes HPA.");
        assertThat(new BacktestConclusion(report(List.of("B", "B"), best), price)
                        .remarks()
                        .getLast())
                .startsWith("Large services dominate these amounts");
        assertThatThrownBy(() -> new BacktestConclusion(report(List.of("B", "%"), best), price))
                .hasMessageStartingWith("One price cannot apply to api (in B) and api (in %).");
    }
}
