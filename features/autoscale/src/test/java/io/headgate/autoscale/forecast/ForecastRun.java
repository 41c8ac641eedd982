package io.headgate.autoscale.forecast;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/** A service that follows a {@link ForecastPolicy} in whole replicas. Minutes count from the start of the run. */
final class ForecastRun {
    static final int HOUR = 60;
    static final int DAY = 24 * HOUR;
    static final int START_UP_MINUTES = 10;

    /** Not the start of a slot. */
    static final long FIRST_MINUTE = 29_450_887;

    record Change(int minute, double from, double to, String reason) {}

    private final ForecastPolicy policy;
    private final List<Double> sizes = new ArrayList<>();
    private final List<Double> loads = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();

    private LoadForecast forecast;
    private CurrentSize current = new CurrentSize(100, /* changedAtMinute= */ 0, /* wasIncrease= */ false);

    ForecastRun(double lossBudget) {
        this(RuleSet.CAUTIOUS, lossBudget);
    }

    ForecastRun(RuleSet rules, double lossBudget) {
        policy = new ForecastPolicy(lossBudget);
        forecast = new LoadForecast(model(rules));
    }

    static ForecastModel model(RuleSet rules) {
        return new ForecastModel(rules, START_UP_MINUTES, units -> Math.max(1, Math.ceil(units)));
    }

    /** Continues for some minutes. A load of NaN is unknown. */
    ForecastRun run(int minutes, IntToDoubleFunction loadAtMinute) {
        for (int i = 0; i < minutes; i++) {
            step(loadAtMinute.applyAsDouble(now()));
        }
        return this;
    }

    private void step(double load) {
        long minute = FIRST_MINUTE + now();
        if (load >= 0) {
            if (forecast.isReady(minute)) {
                follow(policy.propose(forecast, minute, load, current), minute);
            }
            forecast.add(minute, load);
        }
        loads.add(load);
        sizes.add(current.size());
    }

    private void follow(ForecastProposal proposal, long minute) {
        double size = Math.max(1, Math.ceil(proposal.size()));
        if (size != current.size()) {
            changes.add(new Change(now(), current.size(), size, proposal.explanation()));
            current = new CurrentSize(size, minute, size > current.size());
        }
    }

    void restart() {
        restartWith(forecast.model().rules());
    }

    ForecastRun restartWith(RuleSet rules) {
        forecast = LoadForecast.fromBytes(model(rules), forecast.toBytes());
        return this;
    }

    void restoreFrom(byte[] stored) {
        forecast = LoadForecast.fromBytes(forecast.model(), stored);
    }

    int now() {
        return sizes.size();
    }

    double size() {
        return current.size();
    }

    LoadForecast forecast() {
        return forecast;
    }

    List<Change> changes() {
        return changes;
    }

    /** Returns the capacity that was paid for since a minute, divided by the load. */
    double costSince(int from) {
        return sum(from, sizes::get) / sum(from, loads::get);
    }

    /** Returns the fraction of the load since a minute that found no capacity. */
    double lossSince(int from) {
        return sum(from, minute -> Math.max(0, loads.get(minute) - serving(minute))) / sum(from, loads::get);
    }

    /** Returns the changes per day since a minute that undid the previous one within six hours. */
    double reversalsSince(int from) {
        int reversals = 0;
        for (int i = 1; i < changes.size(); i++) {
            Change before = changes.get(i - 1);
            Change after = changes.get(i);
            boolean turns = before.to() > before.from() != after.to() > after.from();
            if (after.minute() >= from && turns && after.minute() - before.minute() <= 6 * HOUR) {
                reversals++;
            }
        }
        return (double) reversals * DAY / (now() - from);
    }

    private double serving(int minute) {
        return sizes.subList(minute - START_UP_MINUTES, minute + 1).stream()
                .min(Double::compare)
                .orElseThrow();
    }

    private double sum(int from, IntToDoubleFunction valueAtMinute) {
        double sum = 0;
        for (int minute = from; minute < now(); minute++) {
            sum += valueAtMinute.applyAsDouble(minute);
        }
        return sum;
    }
}
