package io.headgate.cli;

import io.headgate.base.ErrorText;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Prints a command's error messages to standard error. Stateless. */
public final class CommandError {
    private CommandError() {}

    /** Says these, a line each whatever is in them, and gives the exit code of a command that has failed. */
    public static int say(CommandSpec spec, String... lines) {
        PrintWriter err = spec.commandLine().getErr();
        for (String line : lines) {
            err.println(DisplayText.text(line));
        }
        err.flush();
        return CommandLine.ExitCode.SOFTWARE;
    }

    /** Likewise for a file or folder that could not be used, which the system often names without a reason. */
    public static int say(CommandSpec spec, IOException failure) {
        return say(spec, ErrorText.of(failure));
    }
}
