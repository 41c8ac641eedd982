package io.headgate.autoscale.control;

import io.headgate.autoscale.control.ScalingDecision.Stage;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Derives a target's next {@link ScalingDecision} from the required size and the actuator's progress. A new decision is
 * made only after the previous one has been applied or has failed. Sans-I/O and stateless: the last decision is its
 * entire state.
 *
 * <p>Whatever has come to nothing is tried again, later each time: an API or a program that was away comes back without
 * a word to anybody.
 */
public final class ScalingStateMachine {
    /** After a change that came to nothing; twice as long after each further one. */
    private static final Duration FIRST_RETRY = Duration.ofSeconds(30);

    private static final Duration LAST_RETRY = Duration.ofMinutes(30);

    private ScalingStateMachine() {}

    /**
     * The order that is in force from now on; {@code order} itself if nothing has changed.
     *
     * @param standing of {@code order}
     * @param node that has the turn
     */
    public static ScalingDecision next(
            ScalingDecision order,
            RequiredSize need,
            ActuationStatus standing,
            ScalingPlan plan,
            String node,
            long nowMillis) {
        ScalingDecision last =
                order.wanting(need.size()).noting(notice(order, need, standing)).holding(need.held());
        if (plan.isAdvice()) {
            return advise(last, need, plan, nowMillis);
        }
        if (standing instanceof ActuationStatus.Contested(var by, var _) && last.stage() != Stage.STOPPED) {
            return last.at(Stage.STOPPED, nowMillis).by(plan).failing(by);
        }
        if (standing instanceof ActuationStatus.ScaledExternally(var how, var _) && last.stage() != Stage.STOPPED) {
            return last.at(Stage.STOPPED, nowMillis).by(plan).failing(how);
        }
        return switch (last.stage()) {
            case SETTLED -> settled(last, need, plan, node, nowMillis);
            case GROWING -> growing(last, standing, plan, nowMillis);
            case UNDOING -> undoing(last, need, standing, plan, nowMillis);
            case DRAINING -> draining(last, need, plan, nowMillis);
            case SHRINKING -> shrinking(last, need, standing, plan, nowMillis);
            case STOPPED -> last.plan().equals(plan.fingerprint()) ? last : resumed(last, standing, plan, nowMillis);
        };
    }

    /** What is not known of the load, or else what keeps a size from being there that was there before. */
    private static @Nullable String notice(ScalingDecision order, RequiredSize need, ActuationStatus standing) {
        if (need.notice() != null || order.stage() != Stage.SETTLED) {
            return need.notice();
        }
        return switch (standing) {
            case ActuationStatus.Working(var obstacle, var _) -> obstacle.isEmpty() ? null : obstacle;
            case ActuationStatus.Failed(var why, var _) -> why;
            case ActuationStatus.Done(var problem) -> problem.isEmpty() ? null : problem;
            case ActuationStatus.Contested _, ActuationStatus.ScaledExternally _ -> null;
        };
    }

    /** Begins with the size that somebody else has left there, as soon as that is known. */
    private static ScalingDecision resumed(
            ScalingDecision last, ActuationStatus standing, ScalingPlan plan, long nowMillis) {
        if (standing instanceof ActuationStatus.Working) {
            return last;
        }
        int size = switch (standing) {
            case ActuationStatus.Contested(var _, var found) -> found;
            case ActuationStatus.ScaledExternally(var _, var found) -> found;
            case ActuationStatus.Working _, ActuationStatus.Done _, ActuationStatus.Failed _ -> last.size();
        };
        return last.next(size, Stage.SETTLED, new RequiredSize(size, "initial size"), nowMillis)
                .by(plan)
                .failing(null);
    }

    /** There are as many as are listed, whatever was said. */
    private static ScalingDecision advise(ScalingDecision last, RequiredSize need, ScalingPlan plan, long nowMillis) {
        ScalingDecision now = last.size() == plan.listed() && last.stage() == Stage.SETTLED
                ? last
                : ScalingDecision.first(plan.listed(), plan, nowMillis)
                        .wanting(need.size())
                        .noting(need.notice())
                        .holding(need.held());
        boolean isNews = now.past().isEmpty()
                ? need.size() != now.size()
                : need.size() != now.past().getFirst().to();
        return isNews ? now.advising(need, nowMillis) : now;
    }

    private static ScalingDecision settled(
            ScalingDecision last, RequiredSize need, ScalingPlan plan, String node, long nowMillis) {
        String elsewhere = plan.isLocal() && !node.equals(last.node()) ? last.node() : null;
        if (elsewhere != null && last.size() > 0) {
            RequiredSize same = new RequiredSize(last.size(), "replacing the replicas that ran on " + elsewhere);
            return last.on(node).next(last.size(), Stage.GROWING, same, nowMillis);
        }
        return changed(plan.isLocal() ? last.on(node) : last, need, plan, nowMillis);
    }

    private static ScalingDecision changed(ScalingDecision last, RequiredSize need, ScalingPlan plan, long nowMillis) {
        if (need.size() > last.size()) {
            return isDue(last, nowMillis) ? last.next(need.size(), Stage.GROWING, need, nowMillis) : last;
        }
        if (need.size() < last.size()) {
            // Nobody uses a pool that falls asleep, and a replica that gets smaller keeps its clients.
            boolean isAtOnce = need.size() == 0
                    || plan.config().isResized()
                    || plan.config().behavior().drain().isZero();
            return last.next(need.size(), isAtOnce ? Stage.SHRINKING : Stage.DRAINING, need, nowMillis);
        }
        // What could not be had is not needed any more.
        return last.failures() > 0 && isDue(last, nowMillis) ? last.failing(null) : last;
    }

    /** Also if the clock is far behind that of who has decided last: nobody should wait until it has caught up. */
    private static boolean isOver(long millis, ScalingDecision last, long nowMillis) {
        return Math.abs(nowMillis - last.sinceMillis()) >= millis;
    }

    /** Whether it is time to try again, if something has failed. */
    private static boolean isDue(ScalingDecision last, long nowMillis) {
        long pauseMillis = last.failures() == 0
                ? 0
                : Math.min(LAST_RETRY.toMillis(), FIRST_RETRY.toMillis() << Math.min(last.failures() - 1, 10));
        return isOver(pauseMillis, last, nowMillis);
    }

    /** Why an order has come to nothing; null if it has not, or not yet. */
    private static @Nullable String failure(
            ScalingDecision last, ActuationStatus standing, String late, ScalingPlan plan, long nowMillis) {
        Duration ready = plan.config().behavior().ready();
        return switch (standing) {
            case ActuationStatus.Failed(var why, var _) -> why;
            case ActuationStatus.Working(var obstacle, var _)
            when nowMillis - last.sinceMillis() >= ready.toMillis() ->
                late + " within " + ScalingPlan.shown(ready) + (obstacle.isEmpty() ? "" : ": " + obstacle);
            case ActuationStatus.Working _,
                    ActuationStatus.Done _,
                    ActuationStatus.Contested _,
                    ActuationStatus.ScaledExternally _ -> null;
        };
    }

    private static ScalingDecision growing(
            ScalingDecision last, ActuationStatus standing, ScalingPlan plan, long nowMillis) {
        if (standing instanceof ActuationStatus.Done) {
            return last.at(Stage.SETTLED, nowMillis).failing(null);
        }
        String why = failure(last, standing, "replicas were not ready", plan, nowMillis);
        if (why == null) {
            return last;
        }
        // Fewer than the least are not gone back to: those that are to be there are ordered again.
        return last.before() < plan.leastAwake() || last.before() >= last.size()
                ? repeated(last, why, nowMillis)
                : last.next(
                                last.before(),
                                Stage.UNDOING,
                                new RequiredSize(last.before(), "rolled back: " + why),
                                nowMillis)
                        .failing(why);
    }

    /** Says what is wrong, and gives the same order again after a pause: nobody else would. */
    private static ScalingDecision repeated(ScalingDecision last, String why, long nowMillis) {
        if (last.problem() == null) {
            return last.at(last.stage(), nowMillis).failing(why);
        }
        return isDue(last, nowMillis) ? last.again(nowMillis).failing(why) : last;
    }

    /** What had failed is tried again later, so that it is not forgotten when this is done. */
    private static ScalingDecision undoing(
            ScalingDecision last, RequiredSize need, ActuationStatus standing, ScalingPlan plan, long nowMillis) {
        if (standing instanceof ActuationStatus.Done) {
            return last.at(Stage.SETTLED, nowMillis);
        }
        String why = failure(last, standing, "the rollback did not finish", plan, nowMillis);
        if (why == null || !isDue(last, nowMillis)) {
            return last;
        }
        // If neither size can be had, the one that is needed is the better one to try.
        return need.size() > last.size()
                ? last.next(need.size(), Stage.GROWING, need, nowMillis).failing(why)
                : last.again(nowMillis).failing(why);
    }

    private static ScalingDecision draining(ScalingDecision last, RequiredSize need, ScalingPlan plan, long nowMillis) {
        if (need.size() > last.size()) {
            // Nothing has been stopped yet.
            return last.next(last.before(), Stage.SETTLED, need, nowMillis);
        }
        return isOver(plan.config().behavior().drain().toMillis(), last, nowMillis)
                ? last.at(Stage.SHRINKING, nowMillis)
                : last;
    }

    private static ScalingDecision shrinking(
            ScalingDecision last, RequiredSize need, ActuationStatus standing, ScalingPlan plan, long nowMillis) {
        if (standing instanceof ActuationStatus.Done) {
            return last.at(Stage.SETTLED, nowMillis).failing(null);
        }
        if (need.size() > last.size() && (plan.takesOrdersAnyTime() || last.failures() > 0)) {
            // What has not ended yet goes on.
            return last.next(need.size(), Stage.GROWING, need, nowMillis).failing(null);
        }
        String why = failure(last, standing, "replicas did not stop", plan, nowMillis);
        return why == null ? last : repeated(last, why, nowMillis);
    }
}
