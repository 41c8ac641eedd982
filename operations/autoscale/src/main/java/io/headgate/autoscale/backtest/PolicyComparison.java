package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.BacktestReport.Service;
import io.headgate.autoscale.recommend.AllowedSizes;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.MonotonicQueue;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.trace.MinuteSink;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Simulates all autoscaling policies, with all their settings, on one service in a single pass. Memory use does not
 * grow with the length of the trace. Confined to its owner.
 */
final class PolicyComparison implements MinuteSink {
    /** As many steps has the greatest demand of the warm-up, if nobody says how large a step is. */
    private static final double STEPS = 20;

    private final BacktestOptions options;
    private final int warmUp;
    private final WindowPeaks windows;

    /** Of the demand, not smoothed. */
    private final MonotonicQueue peaks = MonotonicQueue.greatest();

    private final Map<PolicyKind, PolicyRuns> players = new EnumMap<>(PolicyKind.class);

    /** The minutes until the size of a step is known; null after that. */
    private double @Nullable [] early;

    private int earlyCount;
    private long first = Long.MIN_VALUE;
    private double step;
    private long minutes;
    private long demandKnown;

    /** Minutes after the warm-up in which the demand was known, and its sum, in steps. */
    private long judgedMinutes;

    private double used;

    /** The greatest demand of these minutes. */
    private double peak;

    /** A way to choose sizes, and what each of its settings has come to. */
    private static final class PolicyRuns {
        private final SimulatedPolicy rival;
        private final PolicyRun[] runs;

        PolicyRuns(SimulatedPolicy rival, int startUp, long judgedFrom) {
            this.rival = rival;
            runs = new PolicyRun[rival.settings().size()];
            Arrays.setAll(runs, _ -> new PolicyRun(startUp, judgedFrom));
        }
    }

    PolicyComparison(BacktestOptions options) {
        this.options = options;
        warmUp = Minutes.in(options.warmUp());
        early = new double[warmUp];
        windows = new WindowPeaks(options.settings());
    }

    /** The steps that bear this; none has less than one. */
    static double whole(double steps) {
        return Math.max(1, Math.ceil(steps - AllowedSizes.ROUNDING));
    }

    @Override
    public void read(long at, double[] amounts, int count) {
        if (first == Long.MIN_VALUE) {
            first = at;
        }
        int taken = 0;
        if (early != null) {
            taken = Math.min(count, early.length - earlyCount);
            System.arraycopy(amounts, 0, early, earlyCount, taken);
            earlyCount += taken;
            if (earlyCount < early.length) {
                return;
            }
            begin(early);
            early = null;
        }
        play(at, amounts, taken, count);
    }

    private void begin(double[] amounts) {
        Double given = options.step();
        double most = Arrays.stream(amounts).filter(amount -> amount >= 0).max().orElse(0);
        step = given != null ? given : most > 0 ? most / STEPS : 1;
        for (PolicyKind way : PolicyKind.values()) {
            SimulatedPolicy rival = way.rival(windows, options.settings(), first + warmUp);
            players.put(way, new PolicyRuns(rival, Minutes.in(options.startUp()), first + warmUp));
        }
        play(first, amounts, 0, amounts.length);
    }

    /** Those from {@code from} to before {@code to}, of which {@code amounts[0]} is of the minute {@code at}. */
    private void play(long at, double[] amounts, int from, int to) {
        for (int next = from; next < to; next += CHUNK) {
            int end = Math.min(to, next + CHUNK);
            play(DemandChunk.of(at + next, amounts, next, end, step, peaks));
        }
    }

    private void play(DemandChunk chunk) {
        judge(chunk);
        windows.read(chunk);
        for (PolicyRuns player : players.values()) {
            player.rival.play(chunk, player.runs);
            for (PolicyRun run : player.runs) {
                run.count(chunk, chunk.end());
            }
        }
        chunk.addTo(peaks);
        peaks.forgetBefore(chunk.end() - Minutes.in(RecommenderSettings.Windows.LONGEST));
    }

    private void judge(DemandChunk chunk) {
        double[] demand = chunk.demand();
        minutes += demand.length;
        demandKnown += chunk.known()[demand.length];
        for (int i = Math.clamp(first + warmUp - chunk.first(), 0, demand.length); i < demand.length; i++) {
            if (demand[i] >= 0) {
                used += demand[i];
                peak = Math.max(peak, demand[i]);
                judgedMinutes++;
            }
        }
    }

    /** What there is to say of the trace; when it has ended. */
    Service service(String name, int everyMinutes) {
        long all = early == null ? minutes : earlyCount;
        return new Service(
                name, everyMinutes, all / (24 * 60.0), all == 0 ? 0 : 100.0 * demandKnown / all, step, problem());
    }

    /** Why nobody can be judged; null if they can. */
    @Nullable
    String problem() {
        if (early != null || judgedMinutes == 0) {
            return "covers " + Math.ceilDiv(early == null ? minutes : earlyCount, 60)
                    + " hours, not longer than the warm-up of " + Math.ceilDiv(warmUp, 60)
                    + " hours. Use a longer trace or a shorter --warm-up.";
        }
        return used > 0 ? null : "has no load after the warm-up";
    }

    private PolicyRuns player(PolicyKind way) {
        return Objects.requireNonNull(players.get(way), "no policy runs before the warm-up is over");
    }

    List<String> settings(PolicyKind way) {
        return player(way).rival.settings();
    }

    void addTo(PolicyKind way, PolicyScore[] standings) {
        PolicyRun[] its = player(way).runs;
        for (int i = 0; i < its.length; i++) {
            standings[i].add(its[i].tally(), used, peak, judgedMinutes);
        }
    }

    /** What a setting has ordered, in steps; 0 during the warm-up. */
    double size(PolicyKind way, int setting) {
        return early == null ? player(way).runs[setting].size() : 0;
    }

    /** The part of the load that a step bears; 0 during the warm-up. */
    double step() {
        return step;
    }
}
