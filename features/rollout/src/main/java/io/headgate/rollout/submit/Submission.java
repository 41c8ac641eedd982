package io.headgate.rollout.submit;

import io.headgate.fleet.config.ConfigEditor;
import io.headgate.rollout.state.Rollout;
import java.util.List;

/** The result of submitting or previewing a change. */
public sealed interface Submission {
    /** Returns the change and its warnings. Its revisions are equal unless it was committed. */
    ConfigEditor.Outcome outcome();

    /** Returns what the operator should know about its effect, and the way in which it is applied. */
    List<String> notes();

    /** The change was committed without a rollout, or would be. */
    record Direct(ConfigEditor.Outcome outcome, List<String> notes) implements Submission {}

    /** The change is being rolled out. In a preview, the rollout is not stored. */
    record Staged(ConfigEditor.Outcome outcome, List<String> notes, Rollout rollout) implements Submission {}
}
