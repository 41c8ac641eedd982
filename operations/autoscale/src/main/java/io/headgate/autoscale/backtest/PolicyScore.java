package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.BacktestReport.Outcome;

/**
 * Accumulates the backtest results of one policy setting over all services. Services are normalized to the same peak
 * load. Without that the largest service would dominate, and normalizing by average load would favour one that is idle
 * except for a minute a day.
 */
final class PolicyScore {
    private double used;
    private double paid;
    private double lost;
    private long shortMinutes;
    private long minutes;
    private long changes;
    private long oscillations;
    private double returned;
    private double returnedLate;

    /**
     * @param load of the service, in steps of size times minutes
     * @param peak its greatest, in steps; more than 0
     * @param known minutes of which it is known
     */
    void add(PolicyTally tally, double load, double peak, long known) {
        used += load / peak;
        paid += tally.paid / peak;
        lost += tally.lost / peak;
        shortMinutes += tally.shortMinutes;
        minutes += known;
        changes += tally.changes;
        oscillations += tally.oscillations;
        returned += tally.returned / peak;
        returnedLate += tally.returnedLate / peak;
    }

    Outcome outcome(PolicyKind way, String setting) {
        double days = minutes / (24 * 60.0);
        return new Outcome(
                way.toString(),
                setting,
                paid / used,
                100 * lost / used,
                100.0 * shortMinutes / minutes,
                changes / days,
                oscillations / days,
                returned == 0 ? 0 : returnedLate / returned / 60);
    }
}
