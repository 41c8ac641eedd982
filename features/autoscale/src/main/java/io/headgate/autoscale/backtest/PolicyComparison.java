package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.BacktestReport.Service;
import io.headgate.autoscale.recommend.AllowedSizes;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.MonotonicQueue;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.trace.MinuteSink;
import io.headgate.autoscale.trace.TraceService;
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
    /** The peak demand of the warm-up in steps, unless the options set the size of a step. */
    private static final double STEPS = 20;

    private final BacktestOptions options;

    /** The only setting to run, for the policies that do not run all. */
    private final Map<PolicyKind, Integer> chosen;

    private final int warmUp;
    private final RecommenderReplay recommenders;

    /** The peaks of the unsmoothed demand. */
    private final MonotonicQueue peaks = MonotonicQueue.greatest();

    private final Map<PolicyKind, PolicyRuns> players = new EnumMap<>(PolicyKind.class);

    /** The minutes until the size of a step is known; null after that. */
    private double @Nullable [] early;

    private int earlyCount;
    private long first = Long.MIN_VALUE;
    private double step;
    private double warmUpPeak;
    private long minutes;
    private long demandKnown;

    /** Minutes after the warm-up in which the demand was known, and its sum, in steps. */
    private long judgedMinutes;

    private double used;

    /** The greatest demand of these minutes. */
    private double peak;

    /** The runs of one policy, one for each setting. */
    private static final class PolicyRuns {
        /** Null if the {@link RecommenderReplay} drives the runs. */
        private final @Nullable SimulatedPolicy baseline;

        /** The setting of {@code runs[0]}. */
        private final int firstSetting;

        private final PolicyRun[] runs;

        PolicyRuns(@Nullable SimulatedPolicy baseline, int firstSetting, PolicyRun[] runs) {
            this.baseline = baseline;
            this.firstSetting = firstSetting;
            this.runs = runs;
        }
    }

    PolicyComparison(BacktestOptions options) {
        this(options, Map.of());
    }

    /** Creates a comparison that runs only the chosen setting of each policy that has one. */
    PolicyComparison(BacktestOptions options, Map<PolicyKind, Integer> chosen) {
        this.options = options;
        this.chosen = chosen;
        warmUp = Minutes.in(options.warmUp());
        early = new double[warmUp];
        recommenders = new RecommenderReplay(options);
    }

    /** Rounds up to a whole number of steps, at least 1. */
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
        warmUpPeak = Arrays.stream(amounts).filter(amount -> amount >= 0).max().orElse(0);
        step = given != null ? given : warmUpPeak > 0 ? warmUpPeak / STEPS : 1;
        for (PolicyKind way : PolicyKind.values()) {
            players.put(way, start(way));
        }
        play(first, amounts, 0, amounts.length);
    }

    private PolicyRuns start(PolicyKind policy) {
        return switch (policy) {
            case FORECAST, TWO_WINDOWS, ONE_WINDOW, LONG_WINDOW -> startRecommenders(policy);
            case HPA -> startBaseline(policy, new HpaPolicy());
            case VPA -> startBaseline(policy, new VpaPolicy());
            case AUTOPILOT -> startBaseline(policy, new AutopilotPolicy());
            case STATIC -> startBaseline(policy, new StaticSizePolicy(first + warmUp));
        };
    }

    private PolicyRuns startRecommenders(PolicyKind policy) {
        List<RecommenderSettings> grid = SettingsGrid.of(policy, options);
        PolicyRuns player = newRuns(policy, /* baseline= */ null, grid.size());
        for (int i = 0; i < player.runs.length; i++) {
            recommenders.add(grid.get(player.firstSetting + i), player.runs[i]);
        }
        return player;
    }

    private PolicyRuns startBaseline(PolicyKind policy, SimulatedPolicy baseline) {
        return newRuns(policy, baseline, baseline.settings().size());
    }

    private PolicyRuns newRuns(PolicyKind policy, @Nullable SimulatedPolicy baseline, int settings) {
        var runs = new PolicyRun[chosen.containsKey(policy) ? 1 : settings];
        Arrays.setAll(runs, _ -> new PolicyRun(Minutes.in(options.startUp()), first + warmUp));
        return new PolicyRuns(baseline, chosen.getOrDefault(policy, 0), runs);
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
        recommenders.play(chunk);
        for (PolicyRuns player : players.values()) {
            if (player.baseline != null) {
                player.baseline.observe(chunk);
                for (int i = 0; i < player.runs.length; i++) {
                    player.baseline.play(player.firstSetting + i, chunk, player.runs[i]);
                }
            }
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

    /** Describes the service, after its trace has ended. */
    Service service(TraceService service) {
        long all = early == null ? minutes : earlyCount;
        return new Service(
                service.name(),
                service.everyMinutes(),
                all / (24 * 60.0),
                all == 0 ? 0 : 100.0 * demandKnown / all,
                step,
                problem(),
                service.unit(),
                warmUpPeak,
                peak * step);
    }

    /** Returns why the service cannot be scored; null if it can. */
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
        SimulatedPolicy baseline = player(way).baseline;
        return baseline == null
                ? SettingsGrid.of(way, options).stream().map(SettingsGrid::name).toList()
                : baseline.settings();
    }

    void addTo(PolicyKind way, PolicyScore[] standings) {
        PolicyRun[] its = player(way).runs;
        for (int i = 0; i < its.length; i++) {
            standings[i].add(its[i].tally(), used, peak, judgedMinutes, step);
        }
    }

    /** Returns the size that a setting has requested, in steps; 0 during the warm-up. */
    double size(PolicyKind way, int setting) {
        return early == null
                ? player(way).runs[setting - player(way).firstSetting].size()
                : 0;
    }

    /** Returns the load that one step can serve; 0 during the warm-up. */
    double step() {
        return step;
    }
}
