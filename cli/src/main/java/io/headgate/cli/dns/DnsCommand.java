package io.headgate.cli.dns;

import picocli.CommandLine.Command;

/** {@code headgate dns}: what DNS answers, and why. */
@Command(
        name = "dns",
        description = "Say what DNS answers, and why.",
        subcommands = {DnsExplainCommand.class, DnsMapCommand.class, DnsDiffCommand.class, DnsSolveCommand.class},
        mixinStandardHelpOptions = true)
public final class DnsCommand {}
