package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.BacktestReport.Outcome;
import io.headgate.autoscale.backtest.BacktestReport.Service;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * States the result of a backtest in plain sentences, for the terminal and the page. Immutable.
 *
 * <p>It compares the best of Headgate's policies with the best alternative, the HPA and fixed provisioning. Costs are
 * compared only between policies that stay within the loss budget, because dropping load is always cheaper.
 */
public final class BacktestConclusion {
    // A compromise has at most these multiples of the loss and the cost of the setting that loses least.
    private static final double COMPROMISE_LOSS = 2;
    private static final double COMPROMISE_COST = 0.75;

    private final BacktestReport report;
    private final @Nullable CapacityPrice price;
    private final List<Service> scored;
    private final Outcome headgate;
    private final Outcome alternative;

    /**
     * Draws the conclusion of a report.
     *
     * @param price null for a conclusion without money
     * @throws IllegalArgumentException if there is a price and the services have different units
     */
    public BacktestConclusion(BacktestReport report, @Nullable CapacityPrice price) {
        this.report = report;
        this.price = price;
        scored = report.services().stream()
                .filter(service -> service.problem() == null)
                .toList();
        if (price != null) {
            CapacityPrice.checkSameUnit(scored);
        }
        headgate = BacktestReport.bestOf(report.bestOfEachPolicy().stream()
                .filter(PolicyLabel::isHeadgates)
                .toList());
        alternative = BacktestReport.bestOf(report.bestOfEachPolicy().stream()
                .filter(outcome -> !PolicyLabel.isHeadgates(outcome))
                .toList());
    }

    /** Returns the winner, the comparison of costs and any {@linkplain #remarks remarks}. */
    public List<String> sentences() {
        return Stream.concat(Stream.of(headline(), comparison()), remarks().stream())
                .toList();
    }

    /** Returns a sentence that introduces {@link BacktestReport#configuration}. */
    public String configurationCaption() {
        return "The configuration of " + phrase(headgate) + " with its best setting"
                + (headgate.withinBudget() ? ":" : ", which still leaves " + lost(headgate) + " of the load unserved:");
    }

    /** Returns the services that the results are based on. */
    List<Service> scored() {
        return scored;
    }

    /** Returns the best of Headgate's policies. */
    Outcome headgate() {
        return headgate;
    }

    /** Returns the best of the other policies. */
    Outcome alternative() {
        return alternative;
    }

    /** Returns the best alternative, the HPA and fixed provisioning, without duplicates. */
    List<Outcome> baselines() {
        return Stream.of(alternative, best(PolicyKind.HPA), best(PolicyKind.STATIC))
                .distinct()
                .toList();
    }

    /** Returns the percentage of the load that a policy has to serve. */
    String goal() {
        return ReportNumbers.plain(100 - report.mostLostPercent()) + "%";
    }

    String headline() {
        if (!headgate.withinBudget() && !alternative.withinBudget()) {
            return "No policy serves " + goal() + " of this load.";
        }
        String task = " way to serve " + goal() + " of this load.";
        if (!headgateLeads()) {
            return capitalized(phrase(alternative)) + " is the cheapest" + task;
        }
        boolean isTie = alternative.withinBudget() && percentMore(alternative) == 0;
        return phrase(headgate) + (isTie ? " is as cheap as any other" : " is the cheapest") + task;
    }

    String comparison() {
        if (!headgate.withinBudget()) {
            String own = "At best, " + phrase(headgate) + " leaves " + lost(headgate) + " unserved";
            return alternative.withinBudget()
                    ? own + ", so it misses that goal."
                    : own + ", and the closest alternative (" + phrase(alternative) + ") " + lost(alternative) + ".";
        }
        if (!alternative.withinBudget()) {
            return "Every alternative misses that goal: the closest (" + phrase(alternative) + ") leaves "
                    + lost(alternative) + " unserved.";
        }
        var compared = new ArrayList<String>();
        var missing = new ArrayList<String>();
        for (Outcome baseline : baselines()) {
            if (baseline.withinBudget()) {
                boolean isRunnerUp = baseline.equals(alternative) && headgateLeads();
                compared.add(difference(baseline)
                        + (percentMore(baseline) == 0 ? " as " : " than ")
                        + phrase(baseline)
                        + (isRunnerUp ? " (the best alternative)" : ""));
            } else {
                missing.add(phrase(baseline));
            }
        }
        String misses = (missing.size() == 1 ? " misses" : " miss") + " that goal with every setting";
        return (headgateLeads() ? "It" : phrase(headgate)) + " costs " + enumerated(compared)
                + (missing.isEmpty() ? "" : "; " + enumerated(missing) + misses) + ".";
    }

    /** Returns the sentences that follow the comparison, ending with any reasons to distrust it. */
    List<String> remarks() {
        return Stream.concat(adviceOrAmounts().stream(), BacktestCaveats.of(scored).stream())
                .toList();
    }

    /** Returns what to do if Headgate's policies miss the budget, and otherwise the amounts, if there is a price. */
    private List<String> adviceOrAmounts() {
        if (!headgate.withinBudget()) {
            String advice = "To compare costs, allow more unserved load (--lost) or a faster start (--start-up).";
            return Stream.concat(cheaperCompromise().stream(), Stream.of(advice))
                    .toList();
        }
        CapacityPrice known = price;
        if (known == null) {
            return List.of();
        }
        List<String> others = baselines().stream()
                .filter(Outcome::withinBudget)
                .map(baseline -> known.monthly(baseline) + " with " + phrase(baseline))
                .toList();
        String amounts = "At " + known.hourly() + " per unit and hour, capacity costs " + known.monthly(headgate)
                + " a month with Headgate" + (others.isEmpty() ? "" : ", against " + enumerated(others)) + ".";
        return scored.size() == 1
                ? List.of(amounts)
                : List.of(
                        amounts,
                        "Large services dominate these amounts, whereas all services count equally in the"
                                + " percentages, so the two can disagree.");
    }

    /** Names a far cheaper setting that loses little more, because losing least can cost any amount after a burst. */
    private Optional<String> cheaperCompromise() {
        return report.all().stream()
                .filter(PolicyLabel::isHeadgates)
                .filter(outcome -> outcome.lostPercent() <= COMPROMISE_LOSS * headgate.lostPercent())
                .min(Comparator.comparingDouble(Outcome::cost))
                .filter(outcome -> outcome.cost() < COMPROMISE_COST * headgate.cost())
                .map(outcome -> "That setting is expensive: " + phrase(outcome) + " with " + outcome.setting()
                        + " costs " + Math.round(100 * (1 - outcome.cost() / headgate.cost())) + "% less, and leaves "
                        + lost(outcome) + " unserved.");
    }

    /** Compares the cost of Headgate's policy with a baseline: "12% less", "3% more" or "the same". */
    String difference(Outcome baseline) {
        long more = percentMore(baseline);
        return more == 0 ? "the same" : Math.abs(more) + (more < 0 ? "% less" : "% more");
    }

    /** Returns by how many percent Headgate's policy is more expensive than a baseline; negative if it is cheaper. */
    long percentMore(Outcome baseline) {
        // A policy that costs anything is never "100% less".
        return Math.max(-99, Math.round(100 * (headgate.cost() / baseline.cost() - 1)));
    }

    private boolean headgateLeads() {
        return headgate.withinBudget() && (!alternative.withinBudget() || percentMore(alternative) <= 0);
    }

    private Outcome best(PolicyKind kind) {
        return report.bestOfEachPolicy().stream()
                .filter(outcome -> PolicyLabel.kind(outcome) == kind)
                .findFirst()
                .orElseThrow();
    }

    private static String phrase(Outcome outcome) {
        return PolicyLabel.of(outcome).phrase();
    }

    private static String lost(Outcome outcome) {
        return ReportNumbers.percent(outcome.lostPercent());
    }

    private static String capitalized(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    private static String enumerated(List<String> items) {
        return items.size() == 1
                ? items.getFirst()
                : String.join(", ", items.subList(0, items.size() - 1)) + " and " + items.getLast();
    }
}
