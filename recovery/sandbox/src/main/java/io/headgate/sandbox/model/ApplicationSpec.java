package io.headgate.sandbox.model;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Describes how to start a copy of an application in a sandbox. The copy sees this machine's files, including its own
 * configuration; its writes are discarded with the sandbox.
 *
 * @param name by which findings and logs call it: letters, digits, {@code .}, {@code _} and {@code -}
 * @param command a program and its arguments; nobody expands them
 * @param folder in which it runs
 * @param environment all that it finds there, besides PATH, HOME, USER, LANG and what it needs to trust the sink.
 *     Nothing is inherited: a value that is missing at the other site has to be missing here
 * @param user as whom it runs; empty: as who opened the bubble
 * @param ready by what it is seen that it works
 * @param patience how long that may take, {@code 1 ms..1 h}
 */
public record ApplicationSpec(
        String name,
        List<String> command,
        Path folder,
        Map<String, String> environment,
        String user,
        ApplicationReadyCheck ready,
        Duration patience) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Duration MAX_PATIENCE = Duration.ofHours(1);

    public ApplicationSpec {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "name: " + name + " (expected: up to 63 letters, digits, '.', '_' and '-')");
        }
        if (command.isEmpty()) {
            throw new IllegalArgumentException(name + ".command: empty (expected: a program and its arguments)");
        }
        if (patience.toMillis() < 1 || patience.compareTo(MAX_PATIENCE) > 0) {
            throw new IllegalArgumentException(name + ".patience: " + patience + " (expected: 1ms..1h)");
        }
    }
}
