package io.headgate.subprocess;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A program's first process, the leader, with all processes that descend from it. Thread-safe.
 *
 * <p>A process is a member if it carries the family's mark, was a member before, or is the child of a member. For a
 * service, so is every process in a session that a member created. A PID or a session number alone never suffices,
 * because the system reuses both. Finding the members reads the whole process table, so it is not done while a program
 * runs normally.
 */
public final class ProcessFamily {
    private static final String MARK_VARIABLE = "HEADGATE_FAMILY";

    /** Larger than any limit that an administrator would set. */
    private static final long MIN_MARK = 1L << 32;

    /** A process that forks and exits during a scan hides its child from that scan. A daemon does so twice. */
    private static final int SCANS_TO_CONFIRM_EMPTY = 3;

    /** Bounds the pursuit of members that fork while they are being killed. */
    private static final int MAX_KILL_ROUNDS = 20;

    private static final Duration STOP_POLL = Duration.ofMillis(20);

    private final Kind kind;
    private final long leaderPid;
    private final Predicate<ProcessEntry> isMarked;

    /** Null if the leader had exited before it could be read. */
    private final @Nullable ProcessEntry leader;

    /** Null for an adopted family. */
    private final @Nullable Process process;

    /** The result of the last scan. Guarded by this. */
    private List<ProcessEntry> members;

    private enum Kind {
        COMMAND,
        SERVICE
    }

    private ProcessFamily(
            Kind kind,
            long leaderPid,
            @Nullable ProcessEntry leader,
            @Nullable Process process,
            Predicate<ProcessEntry> isMarked) {
        this.kind = kind;
        this.leaderPid = leaderPid;
        this.leader = leader;
        this.process = process;
        this.isMarked = isMarked;
        members = leader == null ? List.of() : List.of(leader);
    }

    /**
     * Starts a program that is expected to finish. It stays in this process's session, and so keeps the terminal. Its
     * background jobs are members. A daemon, which has both left the session and lost its parent, is not: a command may
     * start a database or an SSH control master that has to outlive it.
     */
    public static ProcessFamily startCommand(ProcessBuilder builder) throws IOException {
        long mark = newMark();
        return start(Kind.COMMAND, builder, mark, entry -> isInOurSession(entry) && hasVariable(entry, mark));
    }

    /**
     * Starts a server in a session of its own. Its daemons are members too.
     *
     * @param mark from {@link #newMark}; store it to adopt the service later
     */
    public static ProcessFamily startService(ProcessBuilder builder, long mark) throws IOException {
        return start(Kind.SERVICE, builder.command(ServiceLauncher.command(builder, mark)), mark, markedWith(mark));
    }

    private static ProcessFamily start(Kind kind, ProcessBuilder builder, long mark, Predicate<ProcessEntry> isMarked)
            throws IOException {
        builder.environment().put(MARK_VARIABLE, Long.toString(mark));
        Process process = builder.start();
        ProcessEntry leader =
                ProcessEntry.of(process.pid()).filter(_ -> process.isAlive()).orElse(null);
        return new ProcessFamily(kind, process.pid(), leader, process, isMarked);
    }

    /**
     * Returns the family of a service that another process has started.
     *
     * @param isLeader verifies the process that has the leader's PID now
     * @param isMarked recognises members without a parent in the family; usually {@link #markedWith}
     */
    public static ProcessFamily adopt(
            long leaderPid, Predicate<ProcessEntry> isLeader, Predicate<ProcessEntry> isMarked) {
        ProcessEntry leader =
                ProcessEntry.of(leaderPid).filter(isLeader.or(isMarked)).orElse(null);
        return new ProcessFamily(Kind.SERVICE, leaderPid, leader, /* process= */ null, isMarked);
    }

    public static long newMark() {
        return ThreadLocalRandom.current().nextLong(MIN_MARK, Long.MAX_VALUE);
    }

    /** Recognises the processes of the service that was started with this mark. */
    public static Predicate<ProcessEntry> markedWith(long mark) {
        return entry -> entry.lockLimits().contains(Long.toString(mark)) || hasVariable(entry, mark);
    }

    private static boolean hasVariable(ProcessEntry entry, long mark) {
        return entry.hasVariable(MARK_VARIABLE + "=" + mark);
    }

    private static boolean isInOurSession(ProcessEntry entry) {
        return ProcessEntry.of(ProcessHandle.current().pid())
                .filter(self -> self.session() == entry.session())
                .isPresent();
    }

    /**
     * Returns the leader.
     *
     * @throws IllegalStateException if the family was adopted
     */
    public Process process() {
        if (process == null) {
            throw new IllegalStateException("process " + leaderPid + " was adopted");
        }
        return process;
    }

    public boolean isLeaderRunning() {
        return process != null ? process.isAlive() : leader != null && leader.isRunning();
    }

    /** Returns the leader's exit status; empty while it runs, and if it was adopted: only a parent learns it. */
    public OptionalInt exitStatus() {
        return process == null || process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Returns the members that run now, the oldest first. */
    public synchronized List<ProcessEntry> members() {
        members = scan(ProcessEntry.all(), isMarked);
        for (int scans = 1; members.isEmpty() && scans < SCANS_TO_CONFIRM_EMPTY; scans++) {
            members = scan(ProcessEntry.all(), isMarked);
        }
        return members;
    }

    /** Returns whether any member runs. Reads the process table only when all known members have exited. */
    public synchronized boolean isRunning() {
        return members.stream().anyMatch(ProcessEntry::isRunning) || !members().isEmpty();
    }

    /** Returns the members that can be found without reading marks: the known ones and their relatives. */
    private synchronized List<ProcessEntry> relatives(List<ProcessEntry> table) {
        members = scan(table, _ -> false);
        return members;
    }

    private List<ProcessEntry> scan(List<ProcessEntry> table, Predicate<ProcessEntry> hasMark) {
        Map<Long, ProcessEntry> found = new HashMap<>();
        members.stream().filter(ProcessEntry::isRunning).forEach(known -> found.put(known.pid(), known));
        long self = ProcessHandle.current().pid();
        List<ProcessEntry> others = new ArrayList<>();
        for (ProcessEntry entry : table) {
            if (entry.pid() == self || (leader != null && entry.started() < leader.started())) {
                continue;
            }
            ProcessEntry known = found.get(entry.pid());
            if ((known != null && known.isSame(entry)) || hasMark.test(entry)) {
                found.put(entry.pid(), entry);
            } else {
                others.add(entry);
            }
        }
        addRelatives(found, others);
        return found.values().stream()
                .sorted(Comparator.comparingLong(ProcessEntry::started).thenComparingLong(ProcessEntry::pid))
                .toList();
    }

    private void addRelatives(Map<Long, ProcessEntry> found, List<ProcessEntry> others) {
        int before;
        do {
            before = found.size();
            Set<Long> sessions = ownSessions(found);
            for (ProcessEntry other : others) {
                if (found.containsKey(other.parent()) || sessions.contains(other.session())) {
                    found.put(other.pid(), other);
                }
            }
        } while (found.size() > before);
    }

    /**
     * Returns the sessions that members have created and are still in. A session can only be inherited, and its number
     * is not reused while it has a process, so all of their processes descend from a member.
     */
    private Set<Long> ownSessions(Map<Long, ProcessEntry> found) {
        Set<Long> sessions = new HashSet<>();
        for (ProcessEntry member : found.values()) {
            if (kind == Kind.SERVICE && (member.session() == leaderPid || member.session() == member.pid())) {
                sessions.add(member.session());
            }
        }
        return sessions;
    }

    /** Sends SIGTERM to all members, and does not wait. Processes that they start to clean up are not signalled. */
    public void terminate() {
        members().forEach(member -> member.handle().ifPresent(ProcessHandle::destroy));
    }

    /** Sends SIGKILL to all members, including those that appear meanwhile, and does not wait. */
    public void kill() {
        List<ProcessEntry> killed = new ArrayList<>();
        for (int round = 0; round < MAX_KILL_ROUNDS; round++) {
            List<ProcessEntry> remaining = members().stream()
                    .filter(member -> killed.stream().noneMatch(member::isSame))
                    .toList();
            if (remaining.isEmpty()) {
                break;
            }
            remaining.forEach(member -> member.handle().ifPresent(ProcessHandle::destroyForcibly));
            killed.addAll(remaining);
        }
        // The JDK's handle needs no file descriptor to signal the leader, in case none was left for the scan.
        Optional.ofNullable(process).map(Process::toHandle).ifPresent(ProcessHandle::destroyForcibly);
    }

    /**
     * Kills many families for a caller that may run out of time. Searching for each family's mark takes seconds for
     * dozens of them, so the members that one reading of the process table shows are killed first.
     */
    public static void killAll(List<ProcessFamily> families) {
        List<ProcessEntry> table = ProcessEntry.all();
        List<ProcessEntry> relatives = families.stream()
                .flatMap(family -> family.relatives(table).stream())
                .toList();
        relatives.forEach(member -> member.handle().ifPresent(ProcessHandle::destroyForcibly));
        families.forEach(ProcessFamily::kill);
    }

    /** Kills all members unless the leader has finished: a command may leave processes behind on purpose. */
    public void killIfUnfinished() {
        if (isLeaderRunning()) {
            kill();
        }
    }

    /** Terminates all members, and kills those that outlast the timeout. An interrupt ends the wait, and is kept. */
    public void stop(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        terminate();
        try {
            while (isRunning() && deadlineNanos - System.nanoTime() > 0) {
                Thread.sleep(STOP_POLL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        kill();
    }
}
