package io.headgate.sandbox.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a process by its PID and start time, because PIDs are reused.
 *
 * @param started in ticks since the machine did, as {@code /proc} has it
 */
record ProcessIdentity(long pid, String started) {
    /** In {@code /proc/PID/stat}, behind the name, which is in parentheses and may have anything in it. */
    private static final int STARTED_FIELD = 19;

    /** Null if it has ended, reaped or not. */
    static @Nullable ProcessIdentity of(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return fields[0].equals("Z") || fields[0].equals("X")
                    ? null
                    : new ProcessIdentity(pid, fields[STARTED_FIELD]);
        } catch (IOException _) {
            return null;
        }
    }

    /** Null if the text is none. */
    static @Nullable ProcessIdentity parse(String text) {
        String[] words = text.strip().split(" ", -1);
        return words.length == 2 && words[0].matches("\\d{1,18}")
                ? new ProcessIdentity(Long.parseLong(words[0]), words[1])
                : null;
    }

    boolean isAlive() {
        return equals(of(pid));
    }

    @Override
    public String toString() {
        return pid + " " + started;
    }
}
