package io.headgate.autoscale.control;

import static io.headgate.autoscale.control.ActuationStatus.DONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.ActuationStatus.Contested;
import io.headgate.autoscale.control.ActuationStatus.Done;
import io.headgate.autoscale.control.ActuationStatus.Failed;
import io.headgate.autoscale.control.ActuationStatus.ScaledExternally;
import io.headgate.autoscale.control.ActuationStatus.Working;
import io.headgate.autoscale.control.RequiredSize.Limit;
import io.headgate.autoscale.control.ScalingBlocker.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that every cause of a size that does not follow the load has a name and an explanation. */
class ScalingDiagnosisTest {
    private static final String SETTINGS = "max-replicas: 9, replica: { requests: 5 }";
    private static final ScalingPlan PLAN = ScalingPlans.of(
            SETTINGS + ", behavior: { resume-after: 1h }, actuator: { kubernetes: { deployment: api } }");

    private static final RequiredSize SAME = new RequiredSize(3, "load");
    private static final RequiredSize MORE = new RequiredSize(5, "load");

    private record Case(List<ScalingBlocker> found, String causes, String text) {}

    private static List<Case> cases() {
        return List.of(
                new Case(after(PLAN, SAME, DONE), "", ""),
                new Case(after(PLAN, MORE, DONE, new Working("", 3)), "", ""),
                new Case(
                        after(PLAN, SAME, new ScaledExternally("scaled to 4", 4)),
                        "paused",
                        "PROBLEM: scaled to 4; to resume, run headgate scale resume api"
                                + " or wait until 1970-01-01T01:00:00Z"),
                new Case(
                        after(PLAN, SAME, new ScaledExternally("scaled to 0", 0), new Working("401")),
                        "paused actuator",
                        "PROBLEM: scaled to 0; to resume, run headgate scale resume api; 401"),
                new Case(
                        after(PLAN, SAME, new Contested("an HPA manages it", 3), ActuationStatus.WORKING),
                        "competing-autoscaler",
                        "PROBLEM: an HPA manages it; to resume, delete it and run headgate scale resume api"),
                new Case(undecided(Map.of("api", "401"), null), "actuator", "PROBLEM: 401"),
                new Case(after(PLAN, SAME, new Working("no such workload")), "actuator", "PROBLEM: no such workload"),
                new Case(after(PLAN, SAME, new Done("no such port")), "actuator", "PROBLEM: no such port"),
                new Case(after(PLAN, SAME, new Working("exited with 37", 2)), "actuator", "PROBLEM: exited with 37"),
                new Case(after(PLAN, MORE, DONE, new Working("over quota", 4)), "actuator", "PROBLEM: over quota"),
                new Case(
                        after(PLAN, MORE, DONE, new Failed("over quota", 4), DONE),
                        "backoff",
                        "PROBLEM: over quota; next attempt at 1970-01-01T00:00:30Z"),
                new Case(
                        after(PLAN, new RequiredSize(3, "load", "no metrics", "site east is drained"), DONE),
                        "missing-metrics held",
                        "PROBLEM: no metrics; held because site east is drained"),
                new Case(limited(Limit.MAXIMUM), "at-maximum", "the load needs more than the maximum of 9"),
                new Case(limited(Limit.COOL_DOWN), "cool-down", "scale-down waits for the cool-down of 5m"),
                new Case(limited(Limit.OVERRIDE), "override", "set by alice"),
                new Case(floored(), "failover", "at least 3 for drill 7 until 1970-01-01T00:01:00Z"),
                new Case(after(ScalingPlans.of(SETTINGS), MORE, DONE), "advise-only", "advise only: load"),
                new Case(undecided(Map.of(), null), "no-leader", "no leader has made a decision for this entry yet"),
                new Case(
                        undecided(Map.of(), ScalingBlocker.of(Cause.NO_QUORUM, "no store")),
                        "no-quorum",
                        "PROBLEM: no store"));
    }

    /** Returns the blockers of a target with three replicas after a sequence of reports from its actuator. */
    private static List<ScalingBlocker> after(ScalingPlan plan, RequiredSize need, ActuationStatus... reports) {
        ScalingDecision decision = ScalingDecision.first(3, plan, 0);
        for (ActuationStatus status : reports) {
            decision = ScalingStateMachine.next(decision, need, status, plan, "n1", 0);
        }
        return ScalingDiagnosis.of("api", ScalingSnapshot.UNKNOWN.with("api", decision), null);
    }

    private static List<ScalingBlocker> floored() {
        var floor = new CapacityFloor("drill 7", 3, 3, 2, 60_000, /* heldSize= */ null, /* superseded= */ null);
        return ScalingDiagnosis.onLeader(
                ScalingDecision.first(3, PLAN, 0).flooredAt(floor, Map.of()), SAME, DONE, PLAN);
    }

    private static List<ScalingBlocker> limited(Limit limit) {
        return after(PLAN, new RequiredSize(3, "set by alice", null, null, limit), DONE);
    }

    private static List<ScalingBlocker> undecided(Map<String, String> problems, @Nullable ScalingBlocker outage) {
        return ScalingDiagnosis.of(
                "api", new ScalingSnapshot(Map.of(), Map.of(), Map.of(), Map.of(), problems, Map.of()), outage);
    }

    @Test
    void eachSituationHasItsCausesAndExplanation() {
        assertThat(cases()).allSatisfy(each -> {
            assertThat(each.found().stream().map(ScalingBlocker::cause).collect(Collectors.joining(" ")))
                    .isEqualTo(each.causes());
            assertThat(ScalingBlocker.describe(each.found())).isEqualTo(each.text());
        });
    }

    @Test
    void everyCauseIsTestedAndDocumented() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/autoscaling-control.md"));
        for (Cause cause : Cause.values()) {
            assertThat(cases()).anyMatch(each -> each.causes().contains(cause.word()));
            assertThat(page).contains("\n| `" + cause.word() + "` |");
        }
    }
}
