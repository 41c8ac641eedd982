package io.headgate.subprocess;

import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Prefixes a command with the programs that give it a session of its own and a marked resource limit. Stateless. */
final class ServiceLauncher {
    private ServiceLauncher() {}

    /** Returns the command line to run. A prefix that this machine does not support is left out. */
    static List<String> command(ProcessBuilder builder, long mark) {
        List<String> command = builder.command();
        if (find(command.getFirst(), builder.directory()).isEmpty()) {
            // The JDK's exception is clearer than a prefix that exits with status 127.
            return command;
        }
        List<String> words = new ArrayList<>();
        find("setsid", /* directory= */ null).ifPresent(words::add);
        if (canSetLockLimit()) {
            find("prlimit", /* directory= */ null)
                    .ifPresent(prlimit -> words.addAll(List.of(prlimit, "--locks=" + mark + ":", "--")));
        }
        words.addAll(command);
        return words;
    }

    /** A soft limit cannot exceed the hard one. */
    private static boolean canSetLockLimit() {
        return ProcessEntry.of(ProcessHandle.current().pid())
                .filter(self -> self.lockLimits().lastIndexOf("unlimited") == 1)
                .isPresent();
    }

    /** Finds a program as {@code execvp(3)} does in this working directory; null stands for the current one. */
    private static Optional<String> find(String program, @Nullable File directory) {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "/bin:/usr/bin");
        List<File> candidates = program.contains("/")
                ? List.of(new File(program))
                : Arrays.stream(path.split(":", -1))
                        .map(entry -> new File(entry.isEmpty() ? "." : entry, program))
                        .toList();
        return candidates.stream()
                .map(file -> file.isAbsolute() ? file : new File(directory, file.getPath()))
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::getAbsolutePath)
                .findFirst();
    }
}
