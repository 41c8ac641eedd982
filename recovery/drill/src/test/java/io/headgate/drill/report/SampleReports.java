package io.headgate.drill.report;

import io.headgate.drill.report.DrillReport.Moment;
import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.drill.report.DrillReport.ReportedFinding;
import io.headgate.drill.report.DrillReport.ServiceReport;
import io.headgate.failover.DataStoreCheck;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.probe.FailoverPhase;
import io.headgate.probe.HttpStepResult;
import io.headgate.probe.JourneyResult;
import io.headgate.telemetry.ReadinessFinding;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Hand-made reports of eight-second runs from east to west, with an RTO of 10 s and an RPO of 1 s. */
final class SampleReports {
    private static final Instant BEGUN = Instant.parse("2026-03-02T10:00:00Z");

    private SampleReports() {}

    static RunRecord run(String kind, @Nullable String ending, String why) {
        String ended = ending == null ? null : BEGUN.plusMillis(8_040).toString();
        return new RunRecord(
                3, kind, "shop", "/plans/shop.yaml", "east", "west", BEGUN.toString(), "ann@ops", ended, ending, why);
    }

    static PartTime part(String step, String part, long from, long to, String result, String words) {
        return new PartTime(step, part, 1, BEGUN.toEpochMilli() + from, BEGUN.toEpochMilli() + to, result, words);
    }

    static FailoverMeasurement.Outage outage(long from, @Nullable Long to) {
        return new FailoverMeasurement.Outage(
                "asking", BEGUN.plusMillis(from), to == null ? null : BEGUN.plusMillis(to), 2, "503");
    }

    /** Clients that reached west; {@code rtoMillis} is null if they were never served at east. */
    static ServiceReport moved(@Nullable Long rtoMillis, FailoverMeasurement.Lost lost) {
        var client =
                new FailoverMeasurement.Client("asking", rtoMillis == null ? null : BEGUN, BEGUN, rtoMillis, rtoMillis);
        var phases = new LinkedHashMap<>(
                Map.of(FailoverPhase.PROMOTE, 40L, FailoverPhase.FENCE, 0L, FailoverPhase.WARM_UP, 2_960L));
        return service(new FailoverMeasurement(
                List.of(client), rtoMillis, rtoMillis, phases, lost, List.of(outage(4_000, 6_000L)), 2, 0, 2, null));
    }

    static ServiceReport moved() {
        return moved(3_000L, new FailoverMeasurement.Lost(24, List.of(), 0, 0L));
    }

    /** Clients that stayed at east, where the canary does not read its writes back. */
    static ServiceReport stayed(FailoverMeasurement.Outage... outages) {
        var client = new FailoverMeasurement.Client("asking", BEGUN, null, null, null);
        var lost = new FailoverMeasurement.Lost(24, List.of(), 24, 0L);
        return service(new FailoverMeasurement(
                List.of(client),
                null,
                null,
                new LinkedHashMap<>(),
                lost,
                List.of(outages),
                2.0 * outages.length,
                0,
                0,
                null));
    }

    private static ServiceReport service(FailoverMeasurement measured) {
        return new ServiceReport("shop", 10_000, 1_000, measured, "");
    }

    static DrillReport report(RunRecord run, List<PartTime> parts, ServiceReport service, DataStoreCheck... checks) {
        List<Moment> turns = List.of(new Moment(BEGUN.toEpochMilli() + 3_260, "ann@ops/12 started running the drill"));
        return new DrillReport(run, parts, turns, List.of(service), List.of(), List.of(), List.of(), List.of(checks));
    }

    static DrillReport failover(DataStoreCheck... checks) {
        return report(
                run("failover", "done", ""),
                List.of(
                        part("fence", "check", 3_260, 3_300, "done", "lag is 0s"),
                        part("fence", "act", 3_300, 4_100, "done", "east has stopped cleanly"),
                        part("promote", "act", 4_100, 5_700, "done", "west accepts writes"),
                        part("move", "act", 5_700, 5_730, "done", "100% of east's clients go to west"),
                        part("move", "prove", 5_730, 7_560, "done", "order works")),
                moved(),
                checks);
    }

    static DrillReport rolledBack(ServiceReport service) {
        return report(
                run("failover", "put back", "promote failed: west is 40s behind"),
                List.of(
                        part("fence", "act", 3_260, 4_100, "done", "east has stopped cleanly"),
                        part("promote", "act", 4_100, 5_700, "failed", "west is 40s behind"),
                        part("promote", "undo", 5_700, 5_720, "done", "west is a standby"),
                        part("fence", "undo", 5_720, 8_040, "done", "east accepts writes")),
                service);
    }

    static ReadinessFinding finding(String id, ReadinessFinding.Severity severity, String subject, String message) {
        return new ReadinessFinding(
                id, severity, subject, message, "an address at west", new LinkedHashMap<>(Map.of("to", message)));
    }

    static DrillReport rehearsal(String ending, ReadinessFinding... findings) {
        boolean hasPassed = ending.equals("passed");
        var request = new HttpStepResult(
                "order a cup",
                hasPassed ? HttpStepResult.Outcome.PASSED : HttpStepResult.Outcome.FAILED,
                "10.1.1.5",
                "PUT /orders/1",
                hasPassed ? "200" : "503",
                hasPassed ? List.of() : List.of("status 503 (expected: 200-399)"),
                120);
        return new DrillReport(
                run("rehearsal", ending, ""),
                List.of(
                        part("stop-jobs", "act", 5_000, 5_000, "not-run", "the step has no rehearse key"),
                        part("promote", "act", 5_000, 6_200, "done", "west accepts writes")),
                List.of(),
                List.of(),
                List.of(new JourneyResult("order", List.of(request))),
                List.of(findings).stream()
                        .map(finding -> new ReportedFinding(finding, 0))
                        .toList(),
                List.of("stores.orders: it has one member, in memory", "stores.orders: it speaks plain text"),
                List.of());
    }

    static DrillReport dependentRehearsal() {
        return rehearsal(
                "failed",
                finding(
                        "journey-failed",
                        ReadinessFinding.Severity.CRITICAL,
                        "journeys.order",
                        "order a cup: status 503"),
                finding(
                        "calls-other-site",
                        ReadinessFinding.Severity.CRITICAL,
                        "applications.shop",
                        "calls 10.0.1.10:9000, an address of east"));
    }
}
