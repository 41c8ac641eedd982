package io.headgate.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The command line that started this process, with which a handover starts its successor. */
public final class LaunchArguments {
    /** The program that started this one, which finds what is installed now; a system property. */
    public static final String LAUNCHER = "headgate.launcher";

    private LaunchArguments() {}

    /**
     * Returns the command that starts another instance of the program.
     *
     * @param arguments the arguments of this process
     * @throws IOException if no launcher is set and the operating system does not expose the JVM's command line
     */
    static List<String> command(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>();
        String launcher = System.getProperty(LAUNCHER, "");
        if (!launcher.isEmpty()) {
            command.add(launcher);
            command.addAll(arguments);
            return command;
        }
        // The JDK tells of long command lines only the beginning. The last argument has an end, too.
        String line = new String(Files.readAllBytes(Path.of("/proc/self/cmdline")), UTF_8);
        command.addAll(Arrays.asList(
                line.substring(0, Math.max(0, line.length() - 1)).split("\0", -1)));
        command.set(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        return command;
    }

    /**
     * Wraps a command in a shell that outlives SIGTERM, waits for the command and exits with its exit code. Killing the
     * shell makes the command a child of the service manager. systemd needs that of a main process: otherwise it misses
     * a crash, and {@code systemctl stop} sends SIGKILL without waiting for the drain.
     */
    static List<String> detachable(List<String> command) {
        List<String> wrapped = new ArrayList<>(List.of("/bin/sh", "-c", "trap : TERM; \"$@\"; exit $?", "headgate"));
        wrapped.addAll(command);
        return wrapped;
    }
}
