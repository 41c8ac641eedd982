package io.headgate.server;

import static java.util.Map.entry;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.cli.CommandSpecs;
import io.headgate.cli.ContextCommand;
import io.headgate.cli.cache.CacheCommand;
import io.headgate.cli.cluster.ClusterCommand;
import io.headgate.cli.config.ApplyCommand;
import io.headgate.cli.config.CheckCommand;
import io.headgate.cli.config.ConfigDiffCommand;
import io.headgate.cli.config.ConfigGetCommand;
import io.headgate.cli.config.ConfigHistoryCommand;
import io.headgate.cli.config.DrainCommand;
import io.headgate.cli.config.ImportCommand;
import io.headgate.cli.config.NodesCommand;
import io.headgate.cli.config.RollbackCommand;
import io.headgate.cli.config.WaitCommand;
import io.headgate.cli.config.WhyCommand;
import io.headgate.cli.coordination.CoordinationCommand;
import io.headgate.cli.delivery.DeliveryCommand;
import io.headgate.cli.dns.DnsCommand;
import io.headgate.cli.dnssec.DnssecCommand;
import io.headgate.cli.drill.CanaryCommand;
import io.headgate.cli.drill.DrillCommand;
import io.headgate.cli.limit.LimitCommand;
import io.headgate.cli.node.CertsCommand;
import io.headgate.cli.node.ExplainRequestCommand;
import io.headgate.cli.node.HandoverCommand;
import io.headgate.cli.node.L4Command;
import io.headgate.cli.node.RunCommand;
import io.headgate.cli.node.SecretCommand;
import io.headgate.cli.node.StatusCommand;
import io.headgate.cli.node.TailCommand;
import io.headgate.cli.node.TokenCommand;
import io.headgate.cli.rollout.RolloutCommand;
import io.headgate.cli.scale.ScaleCommand;
import io.headgate.cli.sql.SqlCommand;
import io.headgate.cli.store.StoreCommand;
import io.headgate.demo.DemoCommand;
import io.headgate.demo.DemoNodeCommand;
import io.headgate.demo.DemoShopCommand;
import io.headgate.process.JdkLogFormat;
import io.headgate.process.ServiceLoaderWarmup;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The entry point of the {@code headgate} command line. Exit codes: 0 success, 1 failure, 2 bad usage.
 *
 * <p>What every start of {@code run} and of {@code store serve} needs is described by calls, not by annotations:
 * reading those makes the JVM generate a class for each kind, which was a quarter of a start.
 */
public final class Main {
    private static final Map<String, Supplier<CommandLine>> COMMANDS = new TreeMap<>(Map.ofEntries(
            entry("apply", () -> new CommandLine(new ApplyCommand())),
            entry("cache", () -> new CommandLine(new CacheCommand())),
            entry("canary", () -> new CommandLine(new CanaryCommand())),
            entry("certs", () -> new CommandLine(new CertsCommand())),
            entry("check", () -> new CommandLine(new CheckCommand())),
            entry("cluster", () -> new CommandLine(new ClusterCommand())),
            entry("completion", () -> new CommandLine(new CompletionCommand())),
            entry("context", () -> new CommandLine(new ContextCommand())),
            entry("coordination", () -> new CommandLine(new CoordinationCommand())),
            entry("delivery", () -> new CommandLine(new DeliveryCommand())),
            entry("demo", () -> new CommandLine(new DemoCommand())),
            entry(DemoNodeCommand.NAME, () -> new CommandLine(new DemoNodeCommand())),
            entry(DemoShopCommand.NAME, () -> new CommandLine(new DemoShopCommand())),
            entry("diff", () -> new CommandLine(new ConfigDiffCommand())),
            entry("dns", () -> new CommandLine(new DnsCommand())),
            entry("dnssec", () -> new CommandLine(new DnssecCommand())),
            entry("drain", DrainCommand::drain),
            entry("drill", DrillCommand::commandLine),
            entry("explain", () -> new CommandLine(new ExplainRequestCommand())),
            entry("get", () -> new CommandLine(new ConfigGetCommand())),
            entry("handover", () -> new CommandLine(new HandoverCommand())),
            entry(HelpCommand.NAME, () -> new CommandLine(new HelpCommand())),
            entry("history", () -> new CommandLine(new ConfigHistoryCommand())),
            entry("import", () -> new CommandLine(new ImportCommand())),
            entry("l4", () -> new CommandLine(new L4Command())),
            entry("limit", () -> new CommandLine(new LimitCommand())),
            entry("nodes", () -> new CommandLine(new NodesCommand())),
            entry("rollback", () -> new CommandLine(new RollbackCommand())),
            entry("run", RunCommand::commandLine),
            entry("scale", () -> new CommandLine(new ScaleCommand())),
            entry("secret", () -> new CommandLine(new SecretCommand())),
            entry("sql", () -> new CommandLine(new SqlCommand())),
            entry("status", () -> new CommandLine(new StatusCommand())),
            entry("store", StoreCommand::commandLine),
            entry("tail", () -> new CommandLine(new TailCommand())),
            entry("token", () -> new CommandLine(new TokenCommand())),
            entry("train", () -> new CommandLine(new TrainCommand())),
            entry("undrain", DrainCommand::undrain),
            entry("version", () -> new CommandLine(new VersionCommand())),
            entry("wait", () -> new CommandLine(new WaitCommand())),
            entry("rollout", () -> new CommandLine(new RolloutCommand())),
            entry("why", () -> new CommandLine(new WhyCommand()))));

    private Main() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        ServiceLoaderWarmup.takeOwnSelectors();
        JdkLogFormat.install();
        System.exit(commandLine(arguments).execute(arguments));
    }

    /** With the command that is named, if there is one: every start would pay for the description of all. */
    public static CommandLine commandLine(String[] arguments) {
        String name = arguments.length == 0 ? HelpCommand.NAME : arguments[0];
        Supplier<CommandLine> named = COMMANDS.get(name);
        if (named == null || name.equals(HelpCommand.NAME)) {
            return commandLine();
        }
        boolean isOfStore = name.equals("store") && arguments.length > 1;
        // The key of a limit or a tag may begin with @, which picocli would read as the name of a file of arguments.
        return with(Map.of(name, isOfStore ? () -> StoreCommand.commandLine(arguments[1]) : named))
                .setExpandAtFiles(!name.equals("limit") && !name.equals("cache"));
    }

    /** With every command: manual pages and completion are made from it, too. */
    public static CommandLine commandLine() {
        return with(COMMANDS);
    }

    private static CommandLine with(Map<String, Supplier<CommandLine>> commands) {
        CommandSpec spec = CommandSpecs.group(
                "headgate", "Reverse proxy, load balancer and authoritative DNS for several data centres.");
        spec.usageMessage().synopsisSubcommandLabel("COMMAND");
        CommandLine commandLine = new CommandLine(spec);
        commands.forEach((name, command) -> commandLine.addSubcommand(name, command.get()));
        knowVersion(commandLine);
        // These settings apply only to the subcommands that have been added.
        return commandLine
                .setHelpFactory(GroupedHelp::new)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(new UsageError())
                .setExecutionExceptionHandler(Main::failed);
    }

    /** Reports a failure that the command has not handled. Only a bug is printed with its stack trace. */
    private static int failed(Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
        if (ErrorText.isBug(failure)) {
            command.getErr().print("internal error: ");
            failure.printStackTrace(command.getErr());
            command.getErr().flush();
            return CommandLine.ExitCode.SOFTWARE;
        }
        return CommandError.say(command.getCommandSpec(), ErrorText.of(failure).split("\n", -1));
    }

    /** Every command that has {@code -V} says the same. */
    private static void knowVersion(CommandLine command) {
        command.getCommandSpec().versionProvider(() -> new String[] {VersionCommand.line()});
        command.getSubcommands().values().forEach(Main::knowVersion);
    }
}
