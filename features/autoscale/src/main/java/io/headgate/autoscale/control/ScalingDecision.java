package io.headgate.autoscale.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A decision about the size of a target, and the progress of applying it. It is kept in the store, so that the next
 * leader can continue with it. Immutable.
 *
 * <p>Nodes of other releases read and write the same JSON. They skip unknown fields but reject unknown enum values, so
 * a new component must be nullable, and {@link Stage} cannot get new constants.
 *
 * @param number increases with each decision; an actuator rejects a decision with a lower number than it has seen
 * @param size the replica count or replica size to reach; while paused, the size that was set externally
 * @param before the size before this change
 * @param wanted the size that the load currently requires
 * @param sinceMillis when this stage began, in milliseconds since 1970; while paused, the last external change
 * @param why the reason, as shown in status and events
 * @param failures the number of consecutive failed changes
 * @param problem why the last change failed, or why autoscaling is paused; null if neither applies
 * @param notice a warning other than a failed change; null if none
 * @param held why the size is held regardless of load; null if it is not held
 * @param node the node that runs the replicas of a {@code local} actuator; otherwise null
 * @param plan the {@link ScalingPlan#fingerprint} when autoscaling last started, paused or resumed
 * @param past the last changes, newest first
 * @param expected see {@link #possible}; null if an earlier release wrote the decision
 * @param autoscaler a sentence that names the autoscaler that manages a paused target; null if there is none
 * @param resume a request to resume that waits for the actuator's next observation; null if there is none
 * @param blockers why the size does not follow the load; null if an earlier release wrote the decision
 * @param floor the minimum size that a drill has requested; null if there is none
 */
public record ScalingDecision(
        long number,
        int size,
        int before,
        int wanted,
        Stage stage,
        long sinceMillis,
        String why,
        int failures,
        @Nullable String problem,
        @Nullable String notice,
        @Nullable String held,
        @Nullable String node,
        String plan,
        List<Past> past,
        @Nullable List<Integer> expected,
        @Nullable String autoscaler,
        @Nullable ResumeRequest resume,
        @Nullable List<ScalingBlocker> blockers,
        @Nullable CapacityFloor floor) {
    public static final String ASLEEP = "asleep";

    /** The largest size that a configuration allows. A damaged record must not start more replicas. */
    private static final int MOST = 10_000;

    /** The number of changes kept in {@link #past}. */
    private static final int MOST_PAST = 10;

    /** The progress of a decision. Every stage can change to STOPPED. */
    public enum Stage {
        /** The decision has been applied. Changes to GROWING, DRAINING or SHRINKING. */
        SETTLED,
        /** Replicas are starting. Changes to SETTLED, or to UNDOING if they are not ready in time. */
        GROWING,
        /** Replicas that did not become ready are stopping. Changes to SETTLED, or to GROWING if that fails too. */
        UNDOING,
        /** Surplus replicas keep only their existing clients. Changes to SHRINKING, or back to SETTLED. */
        DRAINING,
        /** Replicas are stopping. Changes to SETTLED, or to GROWING if they are needed after all. */
        SHRINKING,
        /** Autoscaling is paused, because something else sets the size. Changes to SETTLED when it resumes. */
        STOPPED;

        /** Lower case. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A change that was decided. */
    public record Past(long atMillis, int from, int to, String why) {}

    public ScalingDecision {
        if (size < 0 || size > MOST || before < 0 || before > MOST) {
            throw new IllegalArgumentException("size: " + before + " to " + size + " (expected: 0.." + MOST + ")");
        }
        past = List.copyOf(past);
        expected = expected == null ? null : List.copyOf(expected);
        blockers = blockers == null ? null : List.copyOf(blockers);
    }

    /**
     * Returns the first decision for a target that has this size. Its number is the time, so that a target that is
     * removed and added again continues with higher numbers.
     */
    public static ScalingDecision first(int size, ScalingPlan plan, long nowMillis) {
        return new ScalingDecision(
                nowMillis,
                size,
                size,
                size,
                Stage.SETTLED,
                nowMillis,
                "initial size",
                0,
                null,
                null,
                null,
                null,
                plan.fingerprint(),
                List.of(),
                List.of(size),
                /* autoscaler= */ null,
                /* resume= */ null,
                List.of(),
                /* floor= */ null);
    }

    /** A mutable copy of a decision. */
    private static final class Draft {
        private long number;
        private int size;
        private int before;
        private int wanted;
        private Stage stage;
        private long sinceMillis;
        private String why;
        private int failures;
        private @Nullable String problem;
        private @Nullable String notice;
        private @Nullable String held;
        private @Nullable String node;
        private String plan;
        private List<Past> past;
        private @Nullable List<Integer> expected;
        private @Nullable String autoscaler;
        private @Nullable ResumeRequest resume;
        private @Nullable List<ScalingBlocker> blockers;
        private @Nullable CapacityFloor floor;

        Draft(ScalingDecision from) {
            number = from.number;
            size = from.size;
            before = from.before;
            wanted = from.wanted;
            stage = from.stage;
            sinceMillis = from.sinceMillis;
            why = from.why;
            failures = from.failures;
            problem = from.problem;
            notice = from.notice;
            held = from.held;
            node = from.node;
            plan = from.plan;
            past = from.past;
            expected = from.expected;
            autoscaler = from.autoscaler;
            resume = from.resume;
            blockers = from.blockers;
            floor = from.floor;
        }

        ScalingDecision build() {
            return new ScalingDecision(
                    number,
                    size,
                    before,
                    wanted,
                    stage,
                    sinceMillis,
                    why,
                    failures,
                    problem,
                    notice,
                    held,
                    node,
                    plan,
                    past,
                    expected,
                    autoscaler,
                    resume,
                    blockers,
                    floor);
        }
    }

    private ScalingDecision with(Consumer<Draft> change) {
        var draft = new Draft(this);
        change.accept(draft);
        return draft.build();
    }

    /** Returns the next decision. */
    public ScalingDecision next(int to, Stage next, RequiredSize need, long nowMillis) {
        Set<Integer> sizes = new TreeSet<>(isUnderWay() ? possible() : Set.of(inUse()));
        sizes.add(to);
        return with(draft -> {
            draft.number++;
            draft.size = to;
            draft.before = size;
            draft.stage = next;
            draft.sinceMillis = nowMillis;
            draft.why = need.why();
            draft.past = to == size ? past : pastWith(new Past(nowMillis, size, to, need.why()));
            draft.expected = List.copyOf(sizes);
        });
    }

    private List<Past> pastWith(Past newest) {
        List<Past> more = new ArrayList<>(past);
        more.addFirst(newest);
        return more.subList(0, Math.min(more.size(), MOST_PAST));
    }

    /** Extends unfinished growth to a larger size. A rollback still starts from the size before that growth. */
    ScalingDecision raised(RequiredSize need, long nowMillis) {
        return next(need.size(), Stage.GROWING, need, nowMillis).with(draft -> draft.before = before);
    }

    /** Pauses autoscaling at a size that was set externally. */
    ScalingDecision paused(int found, String reason, long nowMillis) {
        return adopted(found, Stage.STOPPED, reason, nowMillis).failing(reason);
    }

    /** Resumes autoscaling from a size that was set externally. The history records it even if the size is the same. */
    ScalingDecision resumed(int found, String reason, long nowMillis) {
        ScalingDecision next = adopted(found, Stage.SETTLED, reason, nowMillis);
        return next.with(draft -> draft.past = pastWith(new Past(nowMillis, size, next.size, reason)));
    }

    private ScalingDecision adopted(int found, Stage next, String reason, long nowMillis) {
        int to = Math.min(found, MOST);
        return next(to, next, new RequiredSize(to, reason), nowMillis)
                .confirmed()
                .failing(null)
                .managedBy(null)
                .resuming(null);
    }

    /** Records that the target has accepted the size, so that any other size is an external change. */
    ScalingDecision confirmed() {
        return with(draft -> draft.expected = List.of(size));
    }

    /** Returns a decision that recommends a size without changing it. */
    ScalingDecision advising(RequiredSize need, long nowMillis) {
        return next(need.size(), Stage.SETTLED, need, nowMillis).with(draft -> {
            draft.size = size;
            draft.failures = 0;
            draft.problem = null;
            draft.node = null;
        });
    }

    /** Repeats the decision, so that the actuator applies it again. */
    ScalingDecision again(long nowMillis) {
        return renumbered().at(stage, nowMillis);
    }

    ScalingDecision renumbered() {
        return with(draft -> draft.number++);
    }

    /** Returns the same decision at another stage. */
    public ScalingDecision at(Stage next, long nowMillis) {
        return with(draft -> {
            draft.stage = next;
            draft.sinceMillis = nowMillis;
        });
    }

    /** Counts a failure, or clears the failures if {@code how} is null. */
    ScalingDecision failing(@Nullable String how) {
        return with(draft -> {
            draft.failures = how == null ? 0 : failures + 1;
            draft.problem = how;
        });
    }

    ScalingDecision wanting(int replicas) {
        return with(draft -> draft.wanted = replicas);
    }

    ScalingDecision noting(@Nullable String what) {
        return with(draft -> draft.notice = what);
    }

    ScalingDecision holding(@Nullable String reason) {
        return with(draft -> draft.held = reason);
    }

    ScalingDecision on(@Nullable String here) {
        return with(draft -> draft.node = here);
    }

    ScalingDecision by(ScalingPlan newest) {
        return with(draft -> draft.plan = newest.fingerprint());
    }

    ScalingDecision managedBy(@Nullable String other) {
        return with(draft -> draft.autoscaler = other);
    }

    ScalingDecision resuming(@Nullable ResumeRequest request) {
        return with(draft -> draft.resume = request);
    }

    /**
     * Sets the floor. A running drill waits for a new one, so that ends the backoff after earlier failures.
     *
     * @param requests the stored requests, by id
     */
    ScalingDecision flooredAt(@Nullable CapacityFloor next, Map<String, CapacityRequest> requests) {
        CapacityRequest request = next == null || next.size() == 0 ? null : requests.get(next.request());
        boolean isNew =
                request != null && request.outcome() == null && (floor == null || floor.find(request.id()) == null);
        ScalingDecision floored = with(draft -> draft.floor = next);
        return isNew && stage != Stage.STOPPED ? floored.failing(null) : floored;
    }

    ScalingDecision blockedBy(List<ScalingBlocker> all) {
        return with(draft -> draft.blockers = all);
    }

    /** Returns the stage as the status shows it. */
    public String state() {
        return size == 0 && stage == Stage.SETTLED ? ASLEEP : stage.word();
    }

    /** Returns why the size does not follow the load, or else the reason for the size. */
    public String words() {
        if (blockers != null && !blockers.isEmpty()) {
            return ScalingBlocker.describe(blockers);
        }
        String wrong = problem == null ? notice : problem;
        return wrong != null ? "PROBLEM: " + wrong : held != null ? "held because " + held : why;
    }

    /** Whether autoscaling is paused, and the target was last seen at this size. */
    public boolean isPausedAt(int found) {
        return stage == Stage.STOPPED && size == Math.min(found, MOST);
    }

    /** Whether the actuator has a change to apply. */
    public boolean isUnderWay() {
        return stage == Stage.GROWING || stage == Stage.UNDOING || stage == Stage.SHRINKING;
    }

    /** Returns the number of replicas that have clients or are about to. */
    public int inUse() {
        return stage == Stage.DRAINING ? before : size;
    }

    /** Returns the number of replicas that certainly exist. */
    public int present() {
        return stage == Stage.GROWING ? Math.min(before, size) : inUse();
    }

    /**
     * Returns the sizes that the target may have without an external change, while a change is in progress. An
     * unconfirmed change may or may not have taken effect, even if a later one has replaced it.
     */
    public Set<Integer> possible() {
        if (expected != null) {
            return new TreeSet<>(expected);
        }
        Set<Integer> possible = new TreeSet<>(List.of(before, size));
        for (Past each : past.subList(0, Math.min(past.size(), failures + 2))) {
            possible.add(each.from());
            possible.add(each.to());
        }
        return possible;
    }
}
