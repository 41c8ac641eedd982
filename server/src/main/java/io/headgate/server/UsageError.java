package io.headgate.server;

import io.headgate.base.ErrorText;
import io.headgate.configuration.yaml.SpellingSuggestions;
import io.headgate.telemetry.DisplayText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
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
        message(wrong).lines().map(DisplayText::text).forEach(err::println);
        String hint = CommandSuggestions.hint(command.getCommandSpec().qualifiedName(), wrong, arguments);
        if (hint != null) {
            err.println("In Headgate, use: " + hint);
        } else if (arguments.length == 0) {
            command.usage(err);
        } else if (!UnmatchedArgumentException.printSuggestions(wrong, err)
                && wrong instanceof UnmatchedArgumentException unmatched) {
            suggestCommands(command, unmatched.getUnmatched(), err);
        }
        err.println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
        err.flush();
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    /** Returns picocli's message without Java's names for types and exceptions. */
    private static String message(ParameterException wrong) {
        String message = String.valueOf(wrong.getMessage())
                .replaceFirst("' is not (an int|a long)$", "' is not a whole number, or is too large")
                .replaceFirst("' is not a double$", "' is not a number");
        Throwable cause = wrong.getCause();
        return cause == null
                ? message
                : message.replaceFirst(
                        "(?s)cannot convert ('.*') to \\w+ \\(.*",
                        "$1 is invalid: " + Matcher.quoteReplacement(ErrorText.of(cause)));
    }

    /** picocli compares pairs of letters, so it finds nothing for a short word in which two are swapped. */
    private static void suggestCommands(CommandLine command, List<String> unmatched, PrintWriter err) {
        List<String> names = command.getSubcommands().entrySet().stream()
                .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
                .map(Map.Entry::getKey)
                .toList();
        List<String> similar = unmatched.isEmpty() ? List.of() : SpellingSuggestions.to(unmatched.getFirst(), names);
        if (!similar.isEmpty()) {
            err.println("Did you mean: " + String.join(" or ", similar) + "?");
        }
    }
}
