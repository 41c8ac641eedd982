package io.headgate.cli.drill;

import io.headgate.cli.CommandError;
import io.headgate.sandbox.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate drill enter}: runs a command inside a rehearsal's sandbox. */
@Command(
        name = "enter",
        description = "Look into a rehearsal that is under way on this machine: run a command inside, or a shell.",
        mixinStandardHelpOptions = true)
final class DrillEnterCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--folder", paramLabel = "DIR", description = "As the rehearsal was told.")
    private Path folder = DrillCommand.folder();

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "Its words, behind --; a shell unless given.")
    private List<String> command = List.of("sh");

    @Override
    public Integer call() throws InterruptedException {
        try {
            Map<Path, List<String>> opened = Sandbox.opened(folder);
            if (opened.size() != 1) {
                return CommandError.say(
                        spec,
                        folder + ": " + opened.size() + " rehearsals are under way (expected: one; --folder names where"
                                + " another has its copies)");
            }
            var words = new ArrayList<>(opened.values().iterator().next());
            words.addAll(command);
            return new ProcessBuilder(words).inheritIO().start().waitFor();
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
    }
}
