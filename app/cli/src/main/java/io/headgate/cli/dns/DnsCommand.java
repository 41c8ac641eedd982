package io.headgate.cli.dns;

import picocli.CommandLine.Command;

/** {@code headgate dns}: the commands that import zones, explain DNS responses and manage network maps. */
@Command(
        name = "dns",
        description = "Import zones, explain DNS responses, and compute and operate GeoDNS maps.",
        subcommands = {
            DnsExplainCommand.class,
            DnsMapCommand.class,
            DnsDiffCommand.class,
            DnsSolveCommand.class,
            DnsImportCommand.class,
            DnsCompareCommand.class,
            MeasuredMapCommands.MapStatusCommand.class,
            MeasuredMapCommands.MapHistoryCommand.class,
            MeasuredMapCommands.MapFreezeCommand.class,
            MeasuredMapCommands.MapUnfreezeCommand.class,
            MeasuredMapCommands.MapRollbackCommand.class
        },
        mixinStandardHelpOptions = true)
public final class DnsCommand {}
