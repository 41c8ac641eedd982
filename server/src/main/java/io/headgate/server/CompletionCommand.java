package io.headgate.server;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate completion}: generates a shell completion script from the command definitions. */
@Command(
        name = "completion",
        description = {
            "Print a shell completion script.",
            "For bash: source <(headgate completion bash). For zsh: source <(headgate completion zsh)."
                    + " For fish: headgate completion fish | source"
        },
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Callable<Integer> {
    private static final String NAME = "headgate";

    /** Those that have one. */
    enum Shell {
        BASH,
        ZSH,
        FISH
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "SHELL", description = "bash, zsh or fish.")
    private Shell shell = Shell.BASH;

    @Override
    public Integer call() {
        CommandLine headgate = Main.commandLine();
        spec.commandLine()
                .getOut()
                .print(
                        switch (shell) {
                            // The same script has zsh understand bash's words.
                            case BASH, ZSH -> AutoComplete.bash(NAME, headgate);
                            case FISH -> fish(headgate);
                        });
        spec.commandLine().getOut().flush();
        return CommandLine.ExitCode.OK;
    }

    /** A line for each command and option, with the condition under which it is offered. */
    private static String fish(CommandLine headgate) {
        var script = new StringBuilder("""
                # The command so far, without options.
                function __headgate_words
                    set -l words (commandline -opc)
                    set -e words[1]
                    string match -v -- '-*' $words | string join ' '
                end
                function __headgate_at
                    test "$(__headgate_words)" = "$argv"
                end
                function __headgate_in
                    string match -q -- "$argv *" "$(__headgate_words) "
                end
                complete -c headgate -e
                """);
        addFish(script, headgate, "");
        return script.toString();
    }

    private static void addFish(StringBuilder script, CommandLine command, String path) {
        String at = " -n '__headgate_at " + path + "'";
        // Keep completing options after a positional argument, such as a file.
        String within = command.getSubcommands().isEmpty() ? " -n '__headgate_in " + path + "'" : at;
        command.getSubcommands().forEach((name, its) -> {
            if (!its.getCommandSpec().usageMessage().hidden()) {
                script.append("complete -c headgate -f")
                        .append(at)
                        .append(" -a ")
                        .append(name);
                script.append(description(its.getCommandSpec().usageMessage().description()));
                addFish(script, its, path.isEmpty() ? name : path + " " + name);
            }
        });
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.hidden()) {
                script.append("complete -c headgate").append(within);
                for (String name : option.names()) {
                    script.append(name.startsWith("--") ? " -l " : " -s ").append(name.replaceFirst("^--?", ""));
                }
                script.append(takesValue(option) ? " -r" : "").append(description(option.description()));
            }
        }
    }

    private static boolean takesValue(ArgSpec option) {
        return option.arity().max() > 0;
    }

    private static String description(String[] lines) {
        String first = lines.length == 0
                ? ""
                : lines[0].replaceFirst("([.;]) .*", "$1").replace("%%", "%");
        return " -d '" + first.replace("\\", "\\\\").replace("'", "\\'") + "'\n";
    }
}
