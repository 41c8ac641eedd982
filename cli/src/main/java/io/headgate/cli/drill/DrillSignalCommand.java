package io.headgate.cli.drill;

import io.headgate.cli.ConfigCommit;
import io.headgate.cli.StoreClientOptions;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.report.RunRecord;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.OperatorSignal;
import io.headgate.drill.run.RunStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code headgate drill confirm}, {@code deny}, {@code skip} and {@code stop}: send an operator's decision to a drill
 * that runs in another process.
 */
@Command(mixinStandardHelpOptions = true)
final class DrillSignalCommand implements Callable<Integer> {
    private final String word;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Parameters(index = "0", arity = "0..1", paramLabel = "STEP", description = "As headgate drill status names it.")
    private String step = "";

    private DrillSignalCommand(String word) {
        this.word = word;
    }

    static List<CommandLine> all() {
        return List.of(
                named("confirm", OperatorSignal.YES, "Say yes to a step that asks, of the drill that is under way."),
                named("deny", OperatorSignal.NO, "Say no to it."),
                named(
                        "skip",
                        OperatorSignal.SKIP,
                        "Have a step count as done that fails all the time, once you have done it by hand."),
                named(
                        "stop",
                        OperatorSignal.STOP,
                        "Have everything put back that the drill under way has changed, if it still can."));
    }

    private static CommandLine named(String name, String word, String description) {
        var command = new CommandLine(new DrillSignalCommand(word));
        command.getCommandSpec().name(name).usageMessage().description(description);
        return command;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (step.isEmpty() != word.equals(OperatorSignal.STOP)) {
            throw new ParameterException(
                    spec.commandLine(),
                    word.equals(OperatorSignal.STOP)
                            ? step + " (expected: no step, as all of them are put back)"
                            : "no step (expected: one of headgate drill status)");
        }
        return client.withStore(store -> {
            var drills = new DrillStore(store);
            Optional<RunRecord> run = drills.active();
            if (run.isEmpty()) {
                return client.failed("no drill is under way (expected: one; headgate drill status)");
            }
            RunStatus standing = RunStatus.of(store).orElse(null);
            String wrong = standing == null ? null : wrong(standing);
            if (wrong != null) {
                return client.failed(wrong);
            }
            drills.say(run.get().id(), new OperatorSignal(word, step, ConfigCommit.user()));
            if (standing != null && standing.runner() == null) {
                client.warn("nobody carries the drill out: headgate drill resume");
            }
            return CommandLine.ExitCode.OK;
        });
    }

    /** Why nobody would listen; null: somebody does. */
    private @Nullable String wrong(RunStatus standing) {
        if (standing.run().kind().equals(RunKind.REHEARSAL.word())) {
            return "drill " + standing.run().id() + " is a rehearsal (expected: that its process is ended, "
                    + standing.runner() + ")";
        }
        // A plan that cannot be read here has no steps to compare with.
        if (step.isEmpty() || standing.steps().isEmpty()) {
            return null;
        }
        RunStatus.StepStatus its = standing.steps().stream()
                .filter(each -> each.step().equals(step))
                .findFirst()
                .orElse(null);
        if (its == null) {
            return step + " (expected: one of "
                    + standing.steps().stream().map(RunStatus.StepStatus::step).collect(Collectors.joining(", "))
                    + ")";
        }
        return word.equals(OperatorSignal.SKIP) && !its.canBeSkipped()
                ? step + " is " + its.state() + " (expected: a step that is under way, and does not decide who takes"
                        + " writes)"
                : null;
    }
}
