package io.headgate.rollout.split;

import io.headgate.configuration.rollout.CanaryDeclaration;
import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.split.CanaryReport.Observation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One node's view of the canaries: their last known states, the shares that follow from them, and what the node has
 * counted. Sans-I/O; confined to one thread at a time.
 */
final class CanaryFollower {
    /** The time without the store, three polls, after which a node acts on its own analysis. */
    private static final long ALONE_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final String process;
    private final SortedMap<String, BackendCanary> states = new TreeMap<>();
    private final Map<String, Run> runs = new HashMap<>();
    private List<CanaryDeclaration> declared = List.of();

    /** The records as they were last read from the store, by name. */
    private Map<String, BackendCanary> stored = Map.of();

    /** False while the states are those of an earlier process, which the fleet may have changed since. */
    private boolean isCurrent;

    private long confirmedNanos;
    private long counters;

    /** What this node has observed of one run of a canary. */
    private static final class Run {
        final String started;
        final String counter;
        final SortedMap<String, SplitCounts> totals = new TreeMap<>();
        final CanaryAnalysis analysis = new CanaryAnalysis();
        CanaryHealth health = CanaryHealth.AVAILABLE;

        Run(String started, String counter) {
            this.started = started;
            this.counter = counter;
        }
    }

    /** @param process must differ for each start of the node */
    CanaryFollower(String process) {
        this.process = process;
    }

    /**
     * Takes the states that an earlier process has saved.
     *
     * @param areCurrent whether nothing can have changed them since. If not, an active canary may have failed, and gets
     *     no clients until the store confirms it.
     */
    void restore(List<BackendCanary> saved, boolean areCurrent, long nowNanos) {
        saved.forEach(canary -> states.put(canary.name(), canary));
        isCurrent = areCurrent;
        confirmedNanos = nowNanos;
    }

    /** Takes the canaries of the active configuration. */
    void declare(List<CanaryDeclaration> canaries) {
        declared = canaries;
        forget();
    }

    /** Takes the records that were just read from the store. */
    void follow(List<BackendCanary> records, long nowNanos) {
        stored = records.stream().collect(Collectors.toMap(BackendCanary::name, record -> record));
        records.stream()
                .filter(record -> ownFailure(record).isEmpty())
                .forEach(record -> states.put(record.name(), record));
        isCurrent = true;
        confirmedNanos = nowNanos;
        forget();
    }

    /** A state outlasts its record while the node still serves its split, for example after a rejected revision. */
    private void forget() {
        states.keySet()
                .removeIf(name -> !stored.containsKey(name)
                        && declared.stream().noneMatch(canary -> canary.name().equals(name)));
        runs.keySet().retainAll(states.keySet());
    }

    /** Returns the alarms for which this node has failed a run that is still active in the store. */
    private List<CanaryEvidence> ownFailure(BackendCanary record) {
        BackendCanary own = states.get(record.name());
        return own != null && record.active() && own.started().equals(record.started()) ? own.evidence() : List.of();
    }

    /** Returns the last known state of a canary, even if it is not current. */
    Optional<BackendCanary> known(CanaryDeclaration canary) {
        return Optional.ofNullable(states.get(canary.name())).filter(state -> state.appliesTo(canary));
    }

    /** Returns the state by which this node routes; without one, the canary gets no clients. */
    Optional<BackendCanary> applied(CanaryDeclaration canary) {
        return known(canary).filter(state -> isCurrent || !state.active());
    }

    /** Returns all known states, sorted by name. */
    List<BackendCanary> states() {
        return List.copyOf(states.values());
    }

    /** Adds an interval of a canary, and fails it if it raises an alarm while the store is unavailable. */
    void sample(
            CanaryDeclaration canary,
            Map<String, SplitCounts> interval,
            CanaryHealth health,
            double seconds,
            long nowNanos) {
        BackendCanary state = applied(canary).filter(BackendCanary::active).orElse(null);
        if (state == null) {
            return;
        }
        Run run = run(state);
        interval.forEach((route, counts) -> run.totals.merge(route, counts, SplitCounts::plus));
        run.health = health;
        run.analysis.add(interval, health, state.percent(), seconds);
        List<CanaryEvidence> alarms = run.analysis.evidence(canary.config(), SignalAnomaly.Level.ALARM);
        if (!alarms.isEmpty() && nowNanos - confirmedNanos >= ALONE_NANOS) {
            states.put(state.name(), state.failed(" on this node, which could not reach the store", alarms));
        }
    }

    private Run run(BackendCanary state) {
        Run run = runs.get(state.name());
        if (run == null || !run.started.equals(state.started())) {
            run = new Run(state.started(), process + "-" + ++counters);
            runs.put(state.name(), run);
        }
        return run;
    }

    /** Returns the observations of the canaries that this node serves and that are active in the store, by name. */
    SortedMap<String, Observation> observations() {
        SortedMap<String, Observation> observations = new TreeMap<>();
        for (CanaryDeclaration canary : declared) {
            BackendCanary record = stored.get(canary.name());
            if (record != null && record.active() && record.appliesTo(canary)) {
                Run run = run(record);
                observations.put(
                        canary.name(),
                        new Observation(run.started, run.counter, run.health, run.totals, ownFailure(record)));
            }
        }
        return observations;
    }
}
