package io.headgate.drill.report;

import io.headgate.failover.DataStoreCheck;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.probe.JourneyResult;
import io.headgate.telemetry.ReadinessFinding;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a drill run: step timings, client impact, findings and checks. Stored as JSON.
 *
 * @param parts what was done, in the order in which it began
 * @param turns when the run changed its direction, or its runner
 * @param services how each fared
 * @param journeys that were taken in a rehearsal
 * @param findings the worst first
 * @param notes what else a reader has to know, such as what was not rehearsed
 * @param checks of the data stores after the run; null, as in reports stored without them, is read as empty
 * @param routing the name servers and nodes after the run; null is read as empty
 */
public record DrillReport(
        RunRecord run,
        List<PartTime> parts,
        List<Moment> turns,
        List<ServiceReport> services,
        List<JourneyResult> journeys,
        List<ReportedFinding> findings,
        List<String> notes,
        List<DataStoreCheck> checks,
        List<RoutingCheck> routing) {
    /** More findings nobody reads, and a report has to fit into a value of the store. */
    static final int MOST_FINDINGS = 300;

    public DrillReport {
        parts = List.copyOf(parts);
        turns = List.copyOf(turns);
        services =
                services.stream().map(service -> service.withoutUnmeasured(run)).toList();
        journeys = List.copyOf(journeys);
        findings = List.copyOf(findings.subList(0, Math.min(findings.size(), MOST_FINDINGS)));
        notes = List.copyOf(notes);
        checks = List.copyOf(Objects.requireNonNullElse(checks, List.of()));
        routing = List.copyOf(Objects.requireNonNullElse(routing, List.of()));
    }

    /** The report of a run that does not affect production's name servers. */
    public DrillReport(
            RunRecord run,
            List<PartTime> parts,
            List<Moment> turns,
            List<ServiceReport> services,
            List<JourneyResult> journeys,
            List<ReportedFinding> findings,
            List<String> notes,
            List<DataStoreCheck> checks) {
        this(run, parts, turns, services, journeys, findings, notes, checks, List.of());
    }

    /** Returns the name servers and nodes that have a status. */
    List<String> servers(RoutingCheck.Status status) {
        return routing.stream()
                .filter(check -> check.status() == status)
                .map(RoutingCheck::server)
                .toList();
    }

    /** Returns whether the run ended as planned and no check failed afterwards. */
    public boolean succeeded() {
        return ("done".equals(run.ending()) || "passed".equals(run.ending()))
                && servers(RoutingCheck.Status.STALE).isEmpty()
                && checks.stream().noneMatch(check -> check.result() == DataStoreCheck.Result.FAILED);
    }

    /**
     * A part of a step.
     *
     * @param endMillis null: it was never over, as its runner died
     * @param result {@code done}, {@code failed} or {@code too-late}; in a disaster also {@code ignored}, for a failure
     *     that the run continued after; in a rehearsal also {@code not-run}; empty if {@code endMillis} is null
     * @param action the step's key in the plan, such as {@code promote}; null in reports of earlier releases
     */
    public record PartTime(
            String step,
            String part,
            int attempt,
            long beginMillis,
            @Nullable Long endMillis,
            String result,
            String words,
            @Nullable String action) {
        public static final String NOT_RUN = "not-run";
        public static final String IGNORED = "ignored";

        /** A part of a step whose action is unknown. */
        public PartTime(
                String step,
                String part,
                int attempt,
                long beginMillis,
                @Nullable Long endMillis,
                String result,
                String words) {
            this(step, part, attempt, beginMillis, endMillis, result, words, /* action= */ null);
        }

        /** 0 if it was never over. */
        public long tookMillis() {
            return endMillis == null ? 0 : endMillis - beginMillis;
        }
    }

    /** Something that happened at once. */
    public record Moment(long millis, String words) {}

    /**
     * A service.
     *
     * @param recoveryTimeMillis what its plan wants
     * @param recoveryPointMillis likewise
     * @param measured null: nobody has measured, and {@code problem} says why
     */
    public record ServiceReport(
            String service,
            long recoveryTimeMillis,
            long recoveryPointMillis,
            @Nullable FailoverMeasurement measured,
            String problem) {
        /** Replaces the zeros that were not measured, also in reports that earlier releases have stored. */
        private ServiceReport withoutUnmeasured(RunRecord run) {
            if (measured == null) {
                return this;
            }
            if (measured.lost().acknowledged() == 0 && measured.outages().isEmpty()) {
                return new ServiceReport(
                        service,
                        recoveryTimeMillis,
                        recoveryPointMillis,
                        /* measured= */ null,
                        "the canary recorded no requests");
            }
            boolean isLate = run.kind().equals("disaster")
                    || measured.clients().stream().allMatch(client -> client.lastAtOld() == null);
            return isLate
                    ? new ServiceReport(
                            service, recoveryTimeMillis, recoveryPointMillis, measured.startedLate(), problem)
                    : this;
        }

        /** Whether clients had what the plan promises; false if nobody knows. */
        public boolean isKept() {
            return measured != null
                    && measured.rtoMillis() != null
                    && measured.rtoMillis() <= recoveryTimeMillis
                    && measured.lost().unknown() == 0
                    && measured.lost().rpoMillis() != null
                    && measured.lost().rpoMillis() <= recoveryPointMillis;
        }
    }

    /**
     * A finding.
     *
     * @param runsBefore in how many earlier runs of the plan the same was found
     */
    public record ReportedFinding(ReadinessFinding finding, int runsBefore) {}
}
