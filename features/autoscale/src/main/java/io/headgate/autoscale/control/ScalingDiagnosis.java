package io.headgate.autoscale.control;

import io.headgate.autoscale.control.ScalingBlocker.Cause;
import io.headgate.autoscale.control.ScalingDecision.Stage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lists the reasons why the size of a target does not follow its load, most important first. Stateless. */
public final class ScalingDiagnosis {
    private ScalingDiagnosis() {}

    /** Returns the blockers that only the leader knows, which it stores with {@code decision}. */
    static List<ScalingBlocker> onLeader(
            ScalingDecision decision, RequiredSize need, ActuationStatus status, ScalingPlan plan) {
        List<ScalingBlocker> blockers = new ArrayList<>();
        String problem = decision.problem();
        if (decision.stage() == Stage.STOPPED) {
            blockers.add(pause(decision, plan));
        } else if (problem != null) {
            blockers.add(backoff(decision, problem, status));
        }
        String obstacle = ScalingStateMachine.obstacle(status);
        if (obstacle != null && (problem == null || !problem.contains(obstacle))) {
            blockers.add(ScalingBlocker.of(Cause.ACTUATOR, obstacle));
        }
        if (need.notice() != null) {
            blockers.add(ScalingBlocker.of(Cause.MISSING_METRICS, need.notice()));
        }
        if (need.held() != null) {
            blockers.add(ScalingBlocker.of(Cause.HELD, "held because " + need.held()));
        }
        CapacityFloor floor = decision.floor();
        if (floor != null && floor.size() > 0 && floor.size() >= need.size()) {
            blockers.add(ScalingBlocker.of(
                    Cause.FAILOVER,
                    "at least " + floor.size() + " for " + floor.request() + " until " + shown(floor.untilMillis())));
        }
        if (need.limit() != null && decision.stage() != Stage.STOPPED) {
            blockers.add(limit(need.limit(), need, plan));
        }
        if (plan.isAdvice()) {
            blockers.add(ScalingBlocker.of(Cause.ADVISE_ONLY, "advise only: " + decision.why()));
        }
        return blockers;
    }

    private static ScalingBlocker pause(ScalingDecision decision, ScalingPlan plan) {
        String command = "headgate scale resume " + plan.name();
        if (decision.autoscaler() != null) {
            return ScalingBlocker.of(
                    Cause.COMPETING_AUTOSCALER, decision.autoscaler() + "; to resume, delete it and run " + command);
        }
        String detail = Objects.requireNonNullElse(decision.problem(), "paused") + "; to resume, run " + command;
        Duration delay = ScalingStateMachine.resumeDelay(decision, plan);
        if (delay == null) {
            return ScalingBlocker.of(Cause.PAUSED, detail);
        }
        long atMillis = decision.sinceMillis() + delay.toMillis();
        return new ScalingBlocker(Cause.PAUSED.word(), detail + " or wait until " + shown(atMillis), atMillis);
    }

    private static ScalingBlocker backoff(ScalingDecision decision, String problem, ActuationStatus status) {
        boolean isWaiting = decision.isUnderWay()
                ? status instanceof ActuationStatus.Failed
                : decision.stage() == Stage.SETTLED && decision.wanted() > decision.size();
        if (!isWaiting) {
            return ScalingBlocker.of(Cause.BACKOFF, problem);
        }
        long atMillis = decision.sinceMillis() + ScalingStateMachine.backoffMillis(decision);
        return new ScalingBlocker(Cause.BACKOFF.word(), problem + "; next attempt at " + shown(atMillis), atMillis);
    }

    private static ScalingBlocker limit(RequiredSize.Limit limit, RequiredSize need, ScalingPlan plan) {
        return switch (limit) {
            case MAXIMUM ->
                ScalingBlocker.of(
                        Cause.AT_MAXIMUM,
                        "the load needs more than the maximum of "
                                + plan.config().most());
            case COOL_DOWN ->
                ScalingBlocker.of(
                        Cause.COOL_DOWN,
                        "scale-down waits for the cool-down of "
                                + ScalingPlan.shown(plan.config().behavior().coolDown()));
            case OVERRIDE -> ScalingBlocker.of(Cause.OVERRIDE, need.why());
        };
    }

    /**
     * Returns all blockers of a target, from a node's or a command's view of the store.
     *
     * @param outage why no leader acts on that view at the moment; null if there is no such reason
     */
    public static List<ScalingBlocker> of(String target, ScalingSnapshot stored, @Nullable ScalingBlocker outage) {
        List<ScalingBlocker> blockers = new ArrayList<>();
        if (outage != null) {
            blockers.add(outage);
        }
        ScalingDecision decision = stored.order(target);
        String problem = stored.problems().get(target);
        if (decision != null) {
            blockers.addAll(Objects.requireNonNullElseGet(decision.blockers(), () -> ofEarlierRelease(decision)));
        } else if (problem != null) {
            blockers.add(ScalingBlocker.of(Cause.ACTUATOR, problem));
        } else if (outage == null) {
            blockers.add(ScalingBlocker.of(Cause.NO_LEADER, "no leader has made a decision for this entry yet"));
        }
        return blockers;
    }

    /** A leader of an earlier release stores no blockers, and resumes only when the configuration changes. */
    private static List<ScalingBlocker> ofEarlierRelease(ScalingDecision decision) {
        List<ScalingBlocker> blockers = new ArrayList<>();
        if (decision.problem() != null) {
            Cause cause = decision.stage() == Stage.STOPPED ? Cause.PAUSED : Cause.BACKOFF;
            blockers.add(ScalingBlocker.of(cause, decision.problem()));
        }
        if (decision.notice() != null) {
            Cause cause = decision.notice().contains("the load is unknown") ? Cause.MISSING_METRICS : Cause.ACTUATOR;
            blockers.add(ScalingBlocker.of(cause, decision.notice()));
        }
        if (decision.held() != null) {
            blockers.add(ScalingBlocker.of(Cause.HELD, "held because " + decision.held()));
        }
        return blockers;
    }

    private static Instant shown(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }
}
