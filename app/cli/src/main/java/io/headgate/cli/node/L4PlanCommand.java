package io.headgate.cli.node;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.nftables.KernelDataPlane;
import io.headgate.node.kernel.KernelListeners;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate l4 plan FILE}: prints the nftables rules that a configuration would install. */
@Command(
        name = "plan",
        description = "Print the nftables rules that run would install for a configuration file,"
                + " assuming all endpoints are healthy. Installs nothing and needs no privileges.",
        mixinStandardHelpOptions = true)
final class L4PlanCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "1", paramLabel = "FILE", description = "The configuration file.")
    private Path file = Path.of("");

    @Option(
            names = "--slots",
            description = "Print the complete ruleset with the endpoint of every hash slot, as input for nft"
                    + " -f (default: omit the slots).")
    private boolean slots;

    @Override
    public Integer call() {
        return switch (ConfigReader.read(file)) {
            case ConfigResult.Valid(var configuration, var _) -> {
                try {
                    spec.commandLine().getOut().print(plan(configuration));
                    spec.commandLine().getOut().flush();
                    yield CommandLine.ExitCode.OK;
                } catch (IOException | IllegalArgumentException e) {
                    yield CommandError.say(spec, ErrorText.of(e));
                }
            }
            case ConfigResult.Invalid(var problems) ->
                CommandError.say(
                        spec, problems.stream().map(ConfigProblem::toString).toArray(String[]::new));
        };
    }

    private String plan(Configuration configuration) throws IOException {
        String site = configuration.sites().isEmpty()
                ? ""
                : configuration.sites().getFirst().name();
        // A dummy secret is enough: printing the plan signs no cookies for HTTP listeners.
        var compiler = new SnapshotCompiler(site, PersistenceSecretSource.lasting(new byte[32]));
        var listeners = KernelListeners.compile(configuration, compiler.compile(configuration, /* revision= */ 1))
                .listeners();
        if (listeners.isEmpty()) {
            return "# " + file + ": no listener with data-plane nat, transparent-nat or direct\n";
        }
        String table = KernelListeners.table(file);
        return slots ? KernelDataPlane.commands(table, listeners) : KernelDataPlane.plan(table, listeners);
    }
}
