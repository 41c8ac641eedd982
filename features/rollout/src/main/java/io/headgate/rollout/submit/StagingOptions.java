package io.headgate.rollout.submit;

import io.headgate.configuration.rollout.RolloutSignal;
import java.util.List;

/**
 * An operator's instructions for one change.
 *
 * @param ignored signals that do not cause its rollback, beside the policy's
 * @param removals as in {@link AnalysisScope}
 */
public record StagingOptions(Mode mode, List<RolloutSignal> ignored, List<String> removals) {
    public static final StagingOptions DEFAULT = new StagingOptions(Mode.BY_POLICY, List.of(), List.of());

    /** Whether a change is staged. */
    public enum Mode {
        /** If the stable revision has a policy. */
        BY_POLICY,
        /** Even without a policy, by the default one. */
        ROLLOUT,
        /** Never. */
        EMERGENCY
    }

    public StagingOptions {
        ignored = List.copyOf(ignored);
        removals = List.copyOf(removals);
    }
}
