package io.headgate.server;

import io.headgate.telemetry.DisplayText;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints the message for a usage error: the problem, suggestions and where to find help. */
final class UsageError implements IParameterExceptionHandler {
    @Override
    public int handleParseException(ParameterException wrong, String[] arguments) {
        CommandLine command = wrong.getCommandLine();
        PrintWriter err = command.getErr();
        String.valueOf(wrong.getMessage()).lines().map(DisplayText::text).forEach(err::println);
        String hint = CommandSuggestions.hint(command.getCommandSpec().qualifiedName(), wrong, arguments);
        if (hint != null) {
            err.println("In Headgate, use: " + hint);
        } else {
            UnmatchedArgumentException.printSuggestions(wrong, err);
        }
        err.println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
        err.flush();
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }
}
