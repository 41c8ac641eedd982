package io.headgate.bench.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** How to start a server in the foreground: its command and what to add to the environment. */
public record Launch(List<String> command, Map<String, String> environment) {
    public Launch {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    public static Launch of(String... command) {
        return new Launch(List.of(command), Map.of());
    }

    /** The same, confined to one core. {@code taskset} becomes the server by exec, so the pid stays. */
    public Launch onCore(int core) {
        return onCores(core, 1);
    }

    /** The same, confined to so many cores from the first on. */
    public Launch onCores(int first, int count) {
        var pinned = new ArrayList<>(List.of("taskset", "-c", first + "-" + (first + count - 1)));
        pinned.addAll(command);
        return new Launch(pinned, environment);
    }
}
