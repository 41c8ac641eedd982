package io.headgate.server;

import io.headgate.process.BuildInfo;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code headgate version}: prints the program's version. */
@Command(name = "version", description = "Print the Headgate and Java versions.", mixinStandardHelpOptions = true)
final class VersionCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** What {@code headgate --version} prints, too. */
    static String line() {
        return "headgate " + BuildInfo.version() + ", Java " + Runtime.version();
    }

    @Override
    public Integer call() {
        spec.commandLine().getOut().println(line());
        return CommandLine.ExitCode.OK;
    }
}
