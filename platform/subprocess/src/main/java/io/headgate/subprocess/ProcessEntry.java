package io.headgate.subprocess;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A running process, as the system's process table showed it. A zombie does not count as running: an orphan remains one
 * for ever in a container whose first process does not reap.
 *
 * @param session -1 if unknown
 * @param started the start time in a unit of the system; it distinguishes processes that have the same PID in turn
 */
public record ProcessEntry(long pid, long parent, long session, long started) {
    private static final boolean HAS_PROC = new File("/proc/self/stat").exists();

    /** Indexes in {@code /proc/PID/stat}, counted from the field after the name. See proc_pid_stat(5). */
    private static final int STATE = 0;

    private static final int PARENT = 1;
    private static final int SESSION = 3;
    private static final int THREADS = 17;
    private static final int START_TIME = 19;

    private static final String LOCKS = "Max file locks";

    /** Returns the processes that are visible to this one. */
    static List<ProcessEntry> all() {
        if (!HAS_PROC) {
            return ProcessHandle.allProcesses().map(ProcessEntry::portable).toList();
        }
        List<ProcessEntry> all = new ArrayList<>();
        String[] names = new File("/proc").list();
        for (String name : names == null ? new String[0] : names) {
            if (Character.isDigit(name.charAt(0))) {
                of(Long.parseLong(name)).ifPresent(all::add);
            }
        }
        return Collections.unmodifiableList(all);
    }

    static Optional<ProcessEntry> of(long pid) {
        return HAS_PROC ? parse(pid, read(pid, "stat")) : ProcessHandle.of(pid).map(ProcessEntry::portable);
    }

    private static ProcessEntry portable(ProcessHandle process) {
        return new ProcessEntry(
                process.pid(),
                process.parent().map(ProcessHandle::pid).orElse(0L),
                /* session= */ -1,
                process.info().startInstant().map(Instant::toEpochMilli).orElse(0L));
    }

    private static Optional<ProcessEntry> parse(long pid, String stat) {
        // The name is in parentheses, and may contain any character.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        if (fields.length <= START_TIME) {
            return Optional.empty();
        }
        // The state is that of the first thread. Other threads may still run, and keep the sockets open.
        boolean hasExited = "ZX".contains(fields[STATE]) && Long.parseLong(fields[THREADS]) <= 1;
        return hasExited
                ? Optional.empty()
                : Optional.of(new ProcessEntry(
                        pid,
                        Long.parseLong(fields[PARENT]),
                        Long.parseLong(fields[SESSION]),
                        Long.parseLong(fields[START_TIME])));
    }

    /** Returns whether this process still runs; false if another one has its PID now. */
    public boolean isRunning() {
        if (!HAS_PROC) {
            return isCurrent();
        }
        String stat = read(pid, "stat");
        // A lack of file descriptors must not look like an exit.
        return stat.isEmpty()
                ? new File("/proc/" + pid + "/stat").canRead()
                : parse(pid, stat).filter(this::isSame).isPresent();
    }

    private boolean isCurrent() {
        return of(pid).filter(this::isSame).isPresent();
    }

    boolean isSame(ProcessEntry other) {
        return pid == other.pid && started == other.started;
    }

    /** Returns a handle unless the process has exited. A handle checks the start time again before each signal. */
    Optional<ProcessHandle> handle() {
        return ProcessHandle.of(pid).filter(_ -> isCurrent());
    }

    /** Returns whether the process was started with this {@code NAME=VALUE}; false if that cannot be read. */
    public boolean hasVariable(String assignment) {
        return ('\0' + read(pid, "environ")).contains('\0' + assignment + '\0');
    }

    /** Returns whether the standard output or standard error of the process is this file. */
    public boolean writesTo(Path file) {
        return isOpenAs(1, file) || isOpenAs(2, file);
    }

    private boolean isOpenAs(int descriptor, Path file) {
        try {
            return Files.isSameFile(Path.of("/proc/" + pid + "/fd/" + descriptor), file);
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the soft and the hard {@code RLIMIT_LOCKS}, each a number or "unlimited"; empty if unknown. */
    List<String> lockLimits() {
        return read(pid, "limits")
                .lines()
                .filter(line -> line.startsWith(LOCKS))
                .flatMap(line ->
                        Arrays.stream(line.substring(LOCKS.length()).strip().split(" +", -1)))
                .limit(2)
                .toList();
    }

    /** Returns an empty text if the file cannot be read. A stream, unlike a channel, works on an interrupted thread. */
    private static String read(long pid, String name) {
        try (var file = new FileInputStream("/proc/" + pid + "/" + name)) {
            return new String(file.readAllBytes(), ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }
}
