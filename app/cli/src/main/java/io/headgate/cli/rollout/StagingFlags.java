package io.headgate.cli.rollout;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.submit.StagingOptions;
import io.headgate.rollout.submit.StagingOptions.Mode;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that determine whether a change is staged, and what its rollout tolerates. */
public final class StagingFlags {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--rollout",
            description = "Roll the change out in stages, even if the configuration has no rollout policy.")
    private boolean isRollout;

    @Option(
            names = "--emergency",
            description = "Apply the change to all nodes at once, despite the policy or a running rollout.")
    private boolean isEmergency;

    @Option(
            names = "--ignore",
            paramLabel = "SIGNAL",
            split = ",",
            description = "Do not roll back for this signal, such as 4xx or latency, because its rise is intended.")
    private List<String> ignored = List.of();

    @Option(
            names = "--allow-removal",
            paramLabel = "NAME",
            split = ",",
            description = "Let the rollout remove this route, host, listener or DNS name although it has traffic.")
    private List<String> removals = List.of();

    /** Returns the options, or throws if they contradict one another or a signal is unknown. */
    public StagingOptions options() {
        if (isRollout && isEmergency) {
            throw new ParameterException(spec.commandLine(), "--rollout and --emergency cannot be combined");
        }
        List<RolloutSignal> signals = ignored.stream()
                .map(word -> RolloutSignal.of(word)
                        .orElseThrow(() -> new ParameterException(
                                spec.commandLine(),
                                "--ignore: " + word + " (expected: " + RolloutSignal.words() + ")")))
                .toList();
        return new StagingOptions(
                isEmergency ? Mode.EMERGENCY : isRollout ? Mode.ROLLOUT : Mode.BY_POLICY, signals, removals);
    }
}
