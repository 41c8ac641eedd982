package io.headgate.drill;

import io.headgate.base.AddressText;
import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.ProtectedService;
import io.headgate.drill.report.DrillReport.ServiceReport;
import io.headgate.probe.Canary;
import io.headgate.probe.CanaryLog;
import io.headgate.probe.CanarySpec;
import io.headgate.probe.FailoverFacts;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.probe.FailoverPhase;
import io.headgate.probe.ProbeResult;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a canary for each service of a plan during a drill, from the machine that runs this program, ideally at a third
 * site. Confined to one thread.
 */
final class DrillCanaries implements AutoCloseable {
    /** Probes that clients may take before a run until they are served. */
    private static final int BEFORE = 5;

    /** Probes after a run, so that whoever is back steadily can be told from who is back for a moment. */
    private static final int AFTERWARDS = 6;

    /** How long clients may take to the new site: some keep an address for its time to live. */
    private static final Duration ARRIVAL = Duration.ofMinutes(1);

    private final DrillPlan plan;
    private final Path folder;
    private final Instant begun;
    private final SequencedMap<String, Canary> canaries = new LinkedHashMap<>();

    /** Why services that have a canary are not measured. */
    private final Map<String, String> problems = new HashMap<>();

    private DrillCanaries(DrillPlan plan, Path folder, Instant begun) {
        this.plan = plan;
        this.folder = folder;
        this.begun = begun;
    }

    /**
     * Begins to measure every service that has a canary. One that cannot be measured fails over all the same.
     *
     * @param folder where logs are kept, a file for each service; those of a run before go on
     */
    static DrillCanaries start(DrillPlan plan, Path folder) {
        var all = new DrillCanaries(plan, folder, Instant.now());
        for (ProtectedService service : plan.services()) {
            CanarySpec probing = service.canary();
            if (probing != null) {
                all.start(service.name(), probing);
            }
        }
        return all;
    }

    private void start(String service, CanarySpec probing) {
        Attempt<Canary> started = Attempt.at(() -> {
            Files.createDirectories(folder);
            return Canary.start(probing, plan.vantage(), log(service));
        });
        switch (started) {
            case Attempt.Made<Canary>(var canary) -> canaries.put(service, canary);
            case Attempt.Failed<Canary>(var why) -> problems.put(service, "the canary could not start: " + why);
        }
    }

    private Path log(String service) {
        return folder.resolve(service + ".canary.jsonl");
    }

    /** Waits until clients are served where they are, if they are: what a move costs is counted from there. */
    void meet() throws InterruptedException {
        for (int probes = 0; probes < BEFORE && !areServed(); probes++) {
            TimeUnit.MILLISECONDS.sleep(longestInterval().toMillis());
        }
    }

    private boolean areServed() {
        return plan.services().stream().allMatch(service -> {
            CanarySpec probing = service.canary();
            return probing == null || !canaries.containsKey(service.name()) || served(service) > probing.keepers();
        });
    }

    private long served(ProtectedService service) {
        Attempt<CanaryLog> read = Attempt.at(() -> CanaryLog.read(log(service.name()), begun));
        return read instanceof Attempt.Made<CanaryLog>(var log)
                ? log.probes().stream()
                        .filter(ProbeResult::passed)
                        .map(ProbeResult::client)
                        .distinct()
                        .count()
                : 0;
    }

    private Duration longestInterval() {
        return plan.services().stream()
                .map(ProtectedService::canary)
                .filter(each -> each != null)
                .map(CanarySpec::interval)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /**
     * Ends the measurement after a run. The probes stop before the audit, whose reads may use up a rate limit.
     *
     * @param awaitsArrival whether clients first get time to reach the new site
     */
    List<ServiceReport> finish(Supplier<List<ServiceReport>> measured, boolean awaitsArrival)
            throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(longestInterval().multipliedBy(AFTERWARDS).toMillis());
        long deadlineNanos = System.nanoTime() + ARRIVAL.toNanos();
        while (awaitsArrival
                && measured.get().stream().anyMatch(DrillCanaries::isOnTheWay)
                && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.SECONDS.sleep(1);
        }
        canaries.values().forEach(Canary::stop);
        for (Canary canary : canaries.values()) {
            int _ = canary.audit();
        }
        return measured.get();
    }

    private static boolean isOnTheWay(ServiceReport service) {
        FailoverMeasurement measured = service.measured();
        return measured != null
                && measured.clients().stream()
                        .anyMatch(client -> client.lastAtOld() != null && client.steadyAtNew() == null);
    }

    /**
     * What clients met.
     *
     * @param ends when each phase was over
     * @param addresses of sites, as clients see them
     * @param isTied selects the services whose traffic has followed the run's promotion
     */
    List<ServiceReport> measured(
            String from,
            String to,
            Map<FailoverPhase, Instant> ends,
            Map<String, List<InetAddress>> addresses,
            Predicate<ProtectedService> isTied) {
        FailoverFacts move = FailoverFacts.of(from, to);
        for (Map.Entry<String, List<InetAddress>> site : addresses.entrySet()) {
            for (InetAddress address : site.getValue()) {
                move = move.at(site.getKey(), AddressText.of(address));
            }
        }
        for (Map.Entry<FailoverPhase, Instant> end : ends.entrySet()) {
            move = move.ending(end.getKey(), end.getValue());
        }
        List<ServiceReport> reports = new ArrayList<>();
        for (ProtectedService service : plan.services()) {
            reports.add(report(service, move, isTied.test(service)));
        }
        return reports;
    }

    private ServiceReport report(ProtectedService service, FailoverFacts move, boolean isTied) {
        Canary canary = canaries.get(service.name());
        if (canary == null) {
            return report(service, null, problems.getOrDefault(service.name(), "the service has no canary"));
        }
        IOException failure = canary.failure();
        if (failure != null) {
            return report(service, null, "the canary could not write its log: " + ErrorText.of(failure));
        }
        Attempt<FailoverMeasurement> measured = Attempt.at(() -> {
            CanaryLog log = CanaryLog.read(log(service.name()), begun);
            return FailoverMeasurement.of(isTied ? log.followingWriter(move) : log, move);
        });
        return switch (measured) {
            case Attempt.Made<FailoverMeasurement>(var measurement) -> report(service, measurement, "");
            case Attempt.Failed<FailoverMeasurement>(var why) -> report(service, null, why);
        };
    }

    private static ServiceReport report(
            ProtectedService service, @Nullable FailoverMeasurement measured, String problem) {
        return new ServiceReport(
                service.name(),
                service.recoveryTime().toMillis(),
                service.recoveryPoint().toMillis(),
                measured,
                problem);
    }

    @Override
    public void close() {
        canaries.values().forEach(Canary::close);
    }
}
