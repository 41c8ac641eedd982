package io.headgate.autoscale.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A decision about the size of a target, and the progress of applying it. It is kept in the store, so that the next
 * leader can continue with it. Immutable.
 *
 * @param number one more for each decision: whoever carries orders out refuses one with a smaller number
 * @param size replicas that there are to be, or how large they are to be
 * @param before what there was
 * @param wanted what the load asks for at the moment
 * @param sinceMillis when this stage began, as milliseconds since 1970
 * @param why for people
 * @param failures changes in a row that came to nothing
 * @param problem of the last one that did; null: nothing is wrong
 * @param notice what people should look at although no change has failed; null: nothing
 * @param held why the size stays, whatever the load is; null: it does not
 * @param node where the replicas are, if the node that has the turn runs them itself; null: elsewhere
 * @param plan the {@link ScalingPlan#fingerprint} that it was decided by
 * @param past the last changes, newest first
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
        List<Past> past) {
    public static final String ASLEEP = "asleep";

    /** More than any configuration asks for: whatever stands in a store, nobody starts so many. */
    private static final int MOST = 10_000;

    /** More than anybody looks back for. */
    private static final int MOST_PAST = 10;

    /** How far an order has come. */
    public enum Stage {
        /** It is carried out. Goes on to each other stage. */
        SETTLED,
        /** Replicas start. Goes on to SETTLED, or, if they do not serve in time, to UNDOING. */
        GROWING,
        /** What has not become ready is taken back. Goes on to SETTLED, or back to GROWING if that fails, too. */
        UNDOING,
        /** Replicas that are to stop keep the clients that they have. Goes on to SHRINKING, or back to SETTLED. */
        DRAINING,
        /** Replicas stop. Goes on to SETTLED, or to GROWING if they are needed after all. */
        SHRINKING,
        /** Somebody else changes the size, too, so that nobody does here. SETTLED when the configuration is another. */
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
    }

    /**
     * The first of a target that has so many replicas. Its number is the time: a target that was forgotten and comes
     * back goes on with greater ones, and nobody refuses them as old.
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
                List.of());
    }

    /** An order in the making: what it says of a target, to be changed here and there. */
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
        }

        ScalingDecision order() {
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
                    past);
        }
    }

    private ScalingDecision with(Consumer<Draft> change) {
        var draft = new Draft(this);
        change.accept(draft);
        return draft.order();
    }

    /** The next decision. */
    public ScalingDecision next(int to, Stage next, RequiredSize need, long nowMillis) {
        List<Past> more = new ArrayList<>(past);
        if (to != size) {
            more.addFirst(new Past(nowMillis, size, to, need.why()));
        }
        return with(draft -> {
            draft.number++;
            draft.size = to;
            draft.before = size;
            draft.stage = next;
            draft.sinceMillis = nowMillis;
            draft.why = need.why();
            draft.past = more.subList(0, Math.min(more.size(), MOST_PAST));
        });
    }

    /** The next decision, for somebody else to carry out. */
    ScalingDecision advising(RequiredSize need, long nowMillis) {
        return next(need.size(), Stage.SETTLED, need, nowMillis).with(draft -> {
            draft.size = size;
            draft.failures = 0;
            draft.problem = null;
            draft.node = null;
        });
    }

    /** The same once more, for whoever carries it out. */
    ScalingDecision again(long nowMillis) {
        return with(draft -> {
            draft.number++;
            draft.sinceMillis = nowMillis;
        });
    }

    /** The same decision, further on. */
    public ScalingDecision at(Stage next, long nowMillis) {
        return with(draft -> {
            draft.stage = next;
            draft.sinceMillis = nowMillis;
        });
    }

    /** The same, after one more failure; null: all is well. */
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

    /** What people call its stage. */
    public String state() {
        return size == 0 && stage == Stage.SETTLED ? ASLEEP : stage.word();
    }

    /** Why there are so many replicas, or why there are not. */
    public String words() {
        String wrong = problem == null ? notice : problem;
        return wrong != null ? "PROBLEM: " + wrong : held != null ? "held because " + held : why;
    }

    /** Whether somebody is to change something. */
    public boolean isUnderWay() {
        return stage == Stage.GROWING || stage == Stage.UNDOING || stage == Stage.SHRINKING;
    }

    /** How many replicas have clients, or are to have some. */
    public int inUse() {
        return stage == Stage.DRAINING ? before : size;
    }

    /** How many replicas are there for sure. */
    public int present() {
        return stage == Stage.GROWING ? Math.min(before, size) : inUse();
    }

    /**
     * The sizes that may be found. Of a change without an answer nobody knows whether it came through, be it that it
     * was undone or that the next one did not wait for it.
     */
    public Set<Integer> possible() {
        Set<Integer> possible = new TreeSet<>(List.of(before, size));
        for (Past each : past.subList(0, Math.min(past.size(), failures + 2))) {
            possible.add(each.from());
            possible.add(each.to());
        }
        return possible;
    }
}
