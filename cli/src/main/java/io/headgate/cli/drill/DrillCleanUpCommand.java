package io.headgate.cli.drill;

import io.headgate.cli.CommandError;
import io.headgate.drill.DrillCoordinator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code headgate drill cleanup}: removes what interrupted rehearsals left behind. */
@Command(
        name = "cleanup",
        description = {
            "Remove what rehearsals have left whose process was killed: copies, networks, files.",
            "Those that go on are left alone."
        },
        mixinStandardHelpOptions = true)
final class DrillCleanUpCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private DrillCommand.PlanFile plan = new DrillCommand.PlanFile();

    @Option(names = "--folder", paramLabel = "DIR", description = "As the rehearsal was told.")
    private Path folder = DrillCommand.folder();

    @Override
    public Integer call() throws InterruptedException {
        return plan.with(valid -> {
            try {
                List<String> removed = DrillCoordinator.cleanUp(valid.plan(), folder);
                removed.forEach(spec.commandLine().getOut()::println);
                spec.commandLine()
                        .getOut()
                        .println(removed.isEmpty() ? "nothing was left" : removed.size() + " removed");
                spec.commandLine().getOut().flush();
                return CommandLine.ExitCode.OK;
            } catch (IOException e) {
                return CommandError.say(spec, e);
            }
        });
    }
}
