package io.headgate.rollout.state;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changing part of a running rollout. Stored as JSON.
 *
 * @param step increases whenever {@code selected} changes; nodes report it, so that no earlier report counts
 * @param stages empty while the nodes measure their baseline
 * @param stage the index of the current one; -1 before the first
 * @param selected the process of each node that is to serve the candidate
 * @param control the node that has been returned to the stable revision for comparison; null for none
 * @param controls how many nodes have been returned so far
 * @param waiting why the stage does not end although its time is up; otherwise empty
 */
public record RolloutProgress(
        int step,
        List<RolloutStage> stages,
        int stage,
        SortedMap<String, String> selected,
        @Nullable String control,
        int controls,
        Mode mode,
        String waiting) {

    public static final RolloutProgress BASELINE =
            new RolloutProgress(0, List.of(), -1, new TreeMap<>(), /* control= */ null, 0, Mode.AUTOMATIC, "");

    /** An operator's instruction for the current stage. Gates roll back in every mode. */
    public enum Mode {
        AUTOMATIC,
        PAUSED,
        /** The stage ends without waiting for its bake time. */
        SKIPPING;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public RolloutProgress {
        Objects.requireNonNull(mode);
        stages = List.copyOf(stages);
        selected = Collections.unmodifiableSortedMap(new TreeMap<>(selected));
    }

    public RolloutProgress with(Mode next) {
        return new RolloutProgress(step, stages, stage, selected, control, controls, next, waiting);
    }

    public RolloutProgress with(List<RolloutStage> next) {
        return new RolloutProgress(step, next, stage, selected, control, controls, mode, waiting);
    }

    public RolloutProgress waitingFor(String reason) {
        return new RolloutProgress(step, stages, stage, selected, control, controls, mode, reason);
    }

    /** Returns the progress with the verdict of a stage. */
    public RolloutProgress judged(int index, RolloutStage.Verdict verdict, long requests) {
        List<RolloutStage> next = new ArrayList<>(stages);
        next.set(
                index,
                new RolloutStage(stages.get(index).name(), stages.get(index).nodes(), verdict, requests));
        return with(next);
    }

    /** Returns the start of a stage, in which these processes join the selected ones. */
    public RolloutProgress entering(int index, Map<String, String> processes) {
        SortedMap<String, String> next = new TreeMap<>(processes);
        next.putAll(selected);
        return new RolloutProgress(
                step + 1,
                stages,
                index,
                next,
                /* control= */ null,
                controls,
                mode == Mode.PAUSED ? mode : Mode.AUTOMATIC,
                "");
    }

    /** Returns the progress in which a selected node is the control. */
    public RolloutProgress withdrawing(String node, String reason) {
        SortedMap<String, String> next = new TreeMap<>(selected);
        next.remove(node);
        return new RolloutProgress(step + 1, stages, stage, next, node, controls + 1, mode, reason);
    }

    /** Names the current stage, as in {@code stage 2 of 3, site east}. */
    public String stageWords() {
        return stage < 0 ? "measuring the baseline" : stageWords(stage);
    }

    /** Names a stage. */
    public String stageWords(int index) {
        return "stage " + (index + 1) + " of " + stages.size() + ", "
                + stages.get(index).name();
    }
}
