package io.headgate.cli.config;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.ConfigProblem.Severity;
import io.headgate.node.config.NodeFile;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.telemetry.DisplayText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate check FILE...}: validates configuration files and reports every problem. */
@Command(
        name = "check",
        description = "Validate configuration files and print all errors and warnings.",
        mixinStandardHelpOptions = true)
public final class CheckCommand implements Callable<Integer> {

    /** How the outcome is printed. */
    public enum Output {
        TEXT,
        JSON
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Files to validate. Each is validated separately.")
    private List<Path> files = List.of();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: text prints problems to standard error; json prints an array of problems"
                    + " to standard output.")
    private Output output = Output.TEXT;

    @Option(names = "--kubernetes", description = "Validate files for run --kubernetes, which need no listeners.")
    private boolean isForKubernetes;

    @Override
    public Integer call() {
        List<ConfigProblem> problems = new ArrayList<>();
        PrintWriter out = spec.commandLine().getOut();
        for (Path file : files) {
            switch (NodeFile.read(file).orElse(null)) {
                case NodeFile.Result.Valid(var node, var warnings) -> {
                    problems.addAll(warnings);
                    if (output == Output.TEXT) {
                        out.println(DisplayText.text(file + ": " + node.summary()));
                    }
                    continue;
                }
                case NodeFile.Result.Invalid(var found) -> {
                    problems.addAll(found);
                    continue;
                }
                case null -> {}
            }
            switch (isForKubernetes ? ConfigReader.readForOverlay(file) : ConfigReader.read(file)) {
                case ConfigResult.Valid(var frontDoor, var warnings) -> {
                    problems.addAll(warnings);
                    warnOfShortage(frontDoor, problems);
                    ConfigProblem refusal = SnapshotCompiler.refusal(frontDoor);
                    if (refusal != null) {
                        problems.add(refusal);
                    } else if (output == Output.TEXT) {
                        out.println(DisplayText.text(file + ": " + frontDoor.summary()));
                    }
                }
                case ConfigResult.Invalid(var found) -> problems.addAll(found);
            }
        }
        out.flush();
        if (output == Output.JSON) {
            out.println(ProblemsJson.render(problems));
        } else {
            printText(problems);
        }
        boolean refused = problems.stream().anyMatch(problem -> problem.severity() == Severity.ERROR);
        return refused ? CommandLine.ExitCode.SOFTWARE : CommandLine.ExitCode.OK;
    }

    /** Who serves it may have another limit than this process, so it is no error here. */
    private static void warnOfShortage(Configuration frontDoor, List<ConfigProblem> problems) {
        int listeners = frontDoor.listeners().size();
        String shortage = FileDescriptorGuard.shortage(listeners, listeners, FileDescriptorGuard.allowed());
        if (shortage != null) {
            problems.add(new ConfigProblem(
                    Severity.WARNING, ConfigProblem.Kind.VALUE, frontDoor.source(), "listeners", shortage, List.of()));
        }
    }

    private void printText(List<ConfigProblem> problems) {
        if (problems.isEmpty()) {
            return;
        }
        PrintWriter err = spec.commandLine().getErr();
        problems.forEach(err::println);
        long errors = problems.stream()
                .filter(problem -> problem.severity() == Severity.ERROR)
                .count();
        err.println(counted(errors, "error") + ", " + counted(problems.size() - errors, "warning"));
        err.flush();
    }

    private static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
