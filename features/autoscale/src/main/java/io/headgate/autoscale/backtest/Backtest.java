package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.BacktestReport.Outcome;
import io.headgate.autoscale.backtest.BacktestReport.Service;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.trace.MinuteSink;
import io.headgate.autoscale.trace.TraceException;
import io.headgate.autoscale.trace.TraceReader;
import io.headgate.autoscale.trace.TraceService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Replays recorded load traces against several autoscaling policies, and reports the cost and the unserved load of
 * each.
 *
 * <p>Every policy sees the whole load, including the part that found no capacity, as a proxy does that counts rejected
 * requests. Memory grows with the number of services, not with the length of their traces. Confined to one
 * thread, but for {@link #minutes}.
 */
public final class Backtest {
    /** Services whose load is kept for the report's pictures. */
    private static final int MOST_PLOTS = 12;

    private final BacktestOptions options;
    private final List<Service> services = new ArrayList<>();
    private final List<PlotRecorder> recordings = new ArrayList<>();
    private final Map<PolicyKind, List<String>> settings = new EnumMap<>(PolicyKind.class);
    private final Map<PolicyKind, PolicyScore[]> standings = new EnumMap<>(PolicyKind.class);
    private final AtomicLong minutes = new AtomicLong();

    public Backtest(BacktestOptions options) {
        this.options = options;
    }

    /** How many minutes of services have been replayed; any thread may ask. */
    public long minutes() {
        return minutes.get();
    }

    /** Replays the services of a trace whose format needs no options. */
    public void read(Path trace) throws IOException {
        read(trace, TraceReader.DEFAULT);
    }

    /**
     * Replays the services of a trace.
     *
     * @throws TraceException if it cannot be read, with the place
     */
    public void read(Path trace, TraceReader reader) throws IOException {
        reader.read(trace, service -> {
                    if (services.size() + service.index() == TraceReader.MOST_SERVICES) {
                        throw new IllegalArgumentException(trace + ": more than " + TraceReader.MOST_SERVICES
                                + " services. Replay fewer services at a time.");
                    }
                    return new ServiceReplay(service);
                })
                .forEach(this::judge);
    }

    private void judge(ServiceReplay player) {
        PolicyComparison contest = player.contest;
        services.add(contest.service(player.service));
        if (contest.problem() != null) {
            return;
        }
        if (player.recording != null) {
            recordings.add(player.recording);
        }
        for (PolicyKind way : PolicyKind.values()) {
            List<String> its = settings.computeIfAbsent(way, contest::settings);
            PolicyScore[] standing = standings.computeIfAbsent(way, _ -> {
                var all = new PolicyScore[its.size()];
                Arrays.setAll(all, _ -> new PolicyScore());
                return all;
            });
            contest.addTo(way, standing);
        }
    }

    /**
     * Returns the results of all policies.
     *
     * @throws IllegalArgumentException if no trace is long enough to be scored
     */
    public BacktestReport report() {
        return report(recordings);
    }

    /** As {@link #report()}, without the plots, each of which needs another replay. */
    public BacktestReport reportWithoutPlots() {
        return report(List.of());
    }

    private BacktestReport report(List<PlotRecorder> plotted) {
        if (standings.isEmpty()) {
            throw new IllegalArgumentException("nothing to score: "
                    + (services.isEmpty()
                            ? "no trace"
                            : services.getFirst().name() + " "
                                    + services.getFirst().problem()));
        }
        var all = new ArrayList<Outcome>();
        var best = new EnumMap<PolicyKind, Outcome>(PolicyKind.class);
        var bestSettings = new EnumMap<PolicyKind, Integer>(PolicyKind.class);
        double mostLostPercent = 100 * options.mostLost();
        settings.forEach((way, names) -> {
            var its = new ArrayList<Outcome>();
            PolicyScore[] reached = Objects.requireNonNull(standings.get(way));
            for (int i = 0; i < names.size(); i++) {
                its.add(reached[i].outcome(way, names.get(i), mostLostPercent));
            }
            all.addAll(its);
            Outcome outcome = BacktestReport.bestOf(its);
            best.put(way, outcome);
            bestSettings.put(way, its.indexOf(outcome));
        });
        return new BacktestReport(
                mostLostPercent,
                Minutes.in(options.startUp()),
                Minutes.in(options.warmUp()),
                List.copyOf(services),
                best.values().stream().filter(Outcome::withinBudget).toList(),
                all,
                plotted.stream()
                        .map(recording -> recording.plot(options, bestSettings))
                        .toList(),
                configuration(best, bestSettings));
    }

    /** Returns the YAML for the better of Headgate's two policies. */
    private String configuration(Map<PolicyKind, Outcome> best, Map<PolicyKind, Integer> bestSettings) {
        Outcome windows = Objects.requireNonNull(best.get(PolicyKind.TWO_WINDOWS));
        Outcome forecast = Objects.requireNonNull(best.get(PolicyKind.FORECAST));
        PolicyKind policy = BacktestReport.bestOf(List.of(forecast, windows)).equals(windows)
                ? PolicyKind.TWO_WINDOWS
                : PolicyKind.FORECAST;
        int setting = Objects.requireNonNull(bestSettings.get(policy));
        return ConfigurationBlock.of(SettingsGrid.of(policy, options).get(setting), options.startUp());
    }

    /** A service while its trace is read. */
    private final class ServiceReplay implements MinuteSink {
        private final TraceService service;
        private final PolicyComparison contest = new PolicyComparison(options);
        private final @Nullable PlotRecorder recording;

        ServiceReplay(TraceService service) {
            this.service = service;
            recording = recordings.size() + service.index() < MOST_PLOTS ? new PlotRecorder(service.name()) : null;
        }

        @Override
        public void read(long first, double[] demand, int count) {
            contest.read(first, demand, count);
            if (recording != null) {
                recording.read(first, demand, count);
            }
            minutes.addAndGet(count);
        }
    }
}
