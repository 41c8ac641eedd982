package io.headgate.failover;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs programs on a database server's machine as the server's user, through a command prefix such as {@code ssh} or
 * {@code runuser}.
 *
 * @param by words before each command: none where this process has the right machine and user already, {@code runuser
 *     -u postgres --}, or {@code ssh postgres@db-east}. After {@code ssh} the command is quoted for the shell that
 *     reads it at the other end
 */
public record CommandHost(List<String> by) {
    /** A machine on which no program can be run. */
    static final CommandHost NONE = new CommandHost(List.of("false"));

    /**
     * Takes variables from the input, up to an empty line: passwords would be seen by everybody among the words of a
     * command, and neither {@code ssh} nor {@code runuser} passes variables on.
     */
    private static final String VARIABLES = """
            while IFS= read -r variable && [ -n "$variable" ]; do export "$variable"; done
            """;

    public CommandHost {
        by = List.copyOf(by);
    }

    /** This machine and this process's user. */
    public static CommandHost here() {
        return new CommandHost(List.of());
    }

    /** This machine as another user, which root may do. */
    public static CommandHost as(String user) {
        return user.equals(System.getProperty("user.name"))
                ? here()
                : new CommandHost(List.of("runuser", "-u", user, "--"));
    }

    /** Returns whether a program is an executable file here, by its path or on the {@code PATH}. */
    public static boolean canRun(String program) {
        Stream<String> directories = program.contains("/")
                ? Stream.of("")
                : Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1));
        return directories
                .map(directory -> Path.of(directory).resolve(program))
                .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    /** The same, inside of something that is entered by a command, such as a network namespace. */
    public CommandHost within(List<String> words) {
        var all = new ArrayList<>(words);
        all.addAll(by);
        return new CommandHost(all);
    }

    /** A script with its arguments, which are {@code $1} and so on to it: never a part of its text. */
    public record Script(String text, List<String> arguments, Map<String, String> variables, String input) {
        public Script(String text, String... arguments) {
            this(text, List.of(arguments), Map.of(), "");
        }

        public Script with(Map<String, String> more) {
            return new Script(text, arguments, more, input);
        }

        public Script reading(String its) {
            return new Script(text, arguments, variables, its);
        }

        /** What it reads first: its variables, messages in English, and an empty line. */
        private String head() {
            return variables.entrySet().stream()
                    .map(variable -> checked(variable.getKey() + "=" + variable.getValue()) + "\n")
                    .sorted()
                    .collect(Collectors.joining("", "LC_ALL=C\n", "\n"));
        }

        private static String checked(String variable) {
            if (variable.indexOf('\n') >= 0) {
                throw new IllegalArgumentException("the value of " + variable.substring(0, variable.indexOf('='))
                        + " contains a line break, which is not supported");
            }
            return variable;
        }
    }

    /** A script as a program that has not begun. */
    public ExternalProgram program(String what, Script script, Duration limit, Consumer<String> heard) {
        var words = new ArrayList<>(List.of("sh", "-c", VARIABLES + script.text(), "headgate"));
        words.addAll(script.arguments());
        var all = new ArrayList<>(by);
        if (isRemote()) {
            all.add(words.stream().map(CommandHost::quoted).collect(Collectors.joining(" ")));
        } else {
            all.addAll(words);
        }
        return new ExternalProgram(what, all, Map.of(), script.head() + script.input(), limit, heard);
    }

    public ExternalProgram program(String what, Script script, Duration limit) {
        return program(what, script, limit, _ -> {});
    }

    private boolean isRemote() {
        return by.stream().anyMatch(word -> Path.of(word).endsWith("ssh"));
    }

    /** One word for a shell, whatever is in it. */
    static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
