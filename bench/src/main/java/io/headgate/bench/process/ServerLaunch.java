package io.headgate.bench.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The command line and additional environment variables that start a server in the foreground. */
public record ServerLaunch(List<String> command, Map<String, String> environment) {
    public ServerLaunch {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    public static ServerLaunch of(String... command) {
        return new ServerLaunch(List.of(command), Map.of());
    }

    /** Returns this launch with more arguments at the end. */
    public ServerLaunch with(List<String> arguments) {
        var longer = new ArrayList<>(command);
        longer.addAll(arguments);
        return new ServerLaunch(longer, environment);
    }

    /** The same, confined to one core. {@code taskset} becomes the server by exec, so the pid stays. */
    public ServerLaunch onCore(int core) {
        return onCores(core, 1);
    }

    /** The same, confined to so many cores from the first on. */
    public ServerLaunch onCores(int first, int count) {
        var pinned = new ArrayList<>(List.of("taskset", "-c", first + "-" + (first + count - 1)));
        pinned.addAll(command);
        return new ServerLaunch(pinned, environment);
    }
}
