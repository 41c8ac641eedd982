package io.headgate.cli.cache;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code headgate cache}: the commands for the response cache. */
@Command(
        name = "cache",
        description = "Purge cached responses.",
        subcommands = CachePurgeCommand.class,
        mixinStandardHelpOptions = true)
public final class CacheCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing required subcommand");
    }
}
