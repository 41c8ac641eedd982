package io.headgate.autoscale.actuator;

import io.headgate.autoscale.actuator.ReplicaRun.Entry;
import io.headgate.autoscale.actuator.ReplicaRun.Family;
import io.headgate.base.AddressText;
import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.ScalingConfig.Actuator.Local;
import io.headgate.subprocess.ProcessEntry;
import io.headgate.subprocess.ProcessFamily;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The machine on which a node runs replicas: its address, the replicas' log files, and a registry of running processes.
 * The registry is a file, so that the node's next process can adopt or stop them. Thread-safe.
 */
public final class LocalReplicaHost {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicaHost.class);

    /** A longer log is rotated, and replaces the previous rotated one. */
    private static final long MAX_LOG_BYTES = 16L << 20;

    /** Start times count from the boot time, which each JVM derives with a precision of one second. */
    private static final long START_TOLERANCE_MILLIS = 2_000;

    /** No process has this PID, so older releases ignore such an entry. */
    private static final long UNKNOWN_PID = Integer.MAX_VALUE;

    private final InetAddress address;
    private final Path directory;
    private final Path data;
    private final Path registry;
    private final TaskSupervisor tasks;

    /** All runs in the registry. Guarded by this. */
    private final List<ReplicaRun> runs = new ArrayList<>();

    /** The runs of an earlier process that have no supervisor yet. Guarded by this. */
    private final List<ReplicaRun> unclaimed = new ArrayList<>();

    /** Set without the lock, so that a forced exit does not wait for a queue of starts. Read under the lock. */
    private volatile boolean isClosed;

    private record Registry(List<Entry> running) {}

    /**
     * Reads the registry that an earlier process has left.
     *
     * @param address on which replicas listen
     * @param directory of the configuration
     * @param data the directory for the logs and the registry
     */
    public LocalReplicaHost(InetAddress address, Path directory, Path data, TaskSupervisor tasks) {
        this.address = address;
        this.directory = directory;
        this.data = data;
        this.tasks = tasks;
        registry = data.resolve("processes.json");
        readRegistry();
    }

    /** Reads the registry, which another process of the node has written. No replica may have a supervisor yet. */
    synchronized void readRegistry() {
        runs.clear();
        unclaimed.clear();
        if (!Files.exists(registry)) {
            return;
        }
        switch (Attempt.at(() -> Json.read(Files.readAllBytes(registry), Registry.class))) {
            case Attempt.Made<Registry>(var stored) ->
                stored.running().stream()
                        .map(this::find)
                        .filter(run -> !run.family().members().isEmpty())
                        .forEach(runs::add);
            case Attempt.Failed<Registry>(var why) ->
                LOG.warn(
                        "Could not read {}: {}. Replicas from the previous run are not adopted; stop them manually.",
                        registry,
                        why);
        }
        unclaimed.addAll(runs);
    }

    /** A process of a run without a mark is recognised by the port in its environment together with its log file. */
    private ReplicaRun find(Entry entry) {
        Path log = logFile(entry.target(), entry.slot());
        Predicate<ProcessEntry> isMarked = entry.family() != null
                ? ProcessFamily.markedWith(entry.family().mark())
                : process -> process.hasVariable("PORT=" + entry.port()) && process.writesTo(log);
        Predicate<ProcessEntry> isLeader = process -> ProcessHandle.of(process.pid())
                .filter(found -> Math.abs(startedMillis(found) - entry.startedMillis()) < START_TOLERANCE_MILLIS)
                .isPresent();
        return new ReplicaRun(entry, ProcessFamily.adopt(entry.process(), isLeader, isMarked));
    }

    private static long startedMillis(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    InetAddress address() {
        return address;
    }

    TaskSupervisor tasks() {
        return tasks;
    }

    /** Resolves a command's first word against a directory, unless it is a name to look up in {@code PATH}. */
    static List<String> program(List<String> words, Path directory) {
        String first = words.getFirst();
        if (first.indexOf('/') < 0 && !Files.isExecutable(directory.resolve(first))) {
            return words;
        }
        List<String> found = new ArrayList<>(words);
        found.set(0, directory.resolve(first).normalize().toString());
        return found;
    }

    /**
     * Starts a replica's command on a free port, and adds it to the registry. Holds the lock for both, so that
     * {@link #close} misses no replica.
     */
    synchronized ReplicaRun start(String target, int slot, List<String> command) throws IOException {
        if (isClosed) {
            throw new IOException("this process is exiting");
        }
        PrivateFiles.createDirectories(data);
        int port = freePort();
        String portText = Integer.toString(port);
        List<String> words =
                command.stream().map(word -> word.replace(Local.PORT, portText)).toList();
        var builder = new ProcessBuilder(program(words, directory))
                .directory(directory.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(logFile(target, slot).toFile()));
        builder.environment()
                .putAll(Map.of("PORT", portText, "HOST", AddressText.of(address), "HEADGATE_SCALING", target));
        long mark = ProcessFamily.newMark();
        var marked = new Family(mark, /* background= */ false);
        // If this process dies before it has recorded the PID, the next one finds the replica by its mark.
        saveWith(List.of(new Entry(target, slot, UNKNOWN_PID, /* startedMillis= */ 0, port, command, marked)));
        try {
            ProcessFamily family = ProcessFamily.startService(builder, mark);
            ProcessHandle leader = family.process().toHandle();
            var run = new ReplicaRun(
                    new Entry(target, slot, leader.pid(), startedMillis(leader), port, command, marked), family);
            runs.add(run);
            return run;
        } finally {
            saveWith(List.of());
        }
    }

    /**
     * Returns a port that was free a moment ago, and that no other replica is about to bind. A replica that finds it
     * taken exits, and restarts with another.
     */
    private int freePort() throws IOException {
        try (var probe = new ServerSocket(0, 1, address)) {
            int port = probe.getLocalPort();
            return runs.stream().anyMatch(run -> run.entry().port() == port) ? freePort() : port;
        }
    }

    /** Returns the file that receives a replica's output. */
    Path logFile(String target, int slot) {
        return data.resolve(target + "-" + slot + ".log");
    }

    /** Copies and truncates a log that is too long, so that the replica can keep the file open. */
    void rotateLog(String target, int slot) {
        Path log = logFile(target, slot);
        try {
            if (Files.exists(log) && Files.size(log) > MAX_LOG_BYTES) {
                Files.copy(log, Path.of(log + ".1"), StandardCopyOption.REPLACE_EXISTING);
                try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
                    file.truncate(0);
                }
            }
        } catch (IOException e) {
            LOG.debug("{}: {}", log, ErrorText.of(e));
        }
    }

    /** Returns the runs of a target that an earlier process has left, and that have no supervisor yet. */
    synchronized List<ReplicaRun> unclaimed(String target) {
        return unclaimed.stream()
                .filter(run -> run.entry().target().equals(target))
                .toList();
    }

    /** Hands the unclaimed runs of these targets to the caller, which has to supervise them. */
    synchronized List<ReplicaRun> claim(Predicate<String> targets) {
        List<ReplicaRun> claimed = unclaimed.stream()
                .filter(run -> targets.test(run.entry().target()))
                .toList();
        unclaimed.removeAll(claimed);
        return claimed;
    }

    /**
     * Leaves the registry to the next process of the node. Supervisors may still run when this returns, but they can
     * neither start a replica nor write the registry.
     *
     * @return all runs, including one that was being started
     */
    List<ReplicaRun> close() {
        isClosed = true;
        synchronized (this) {
            return List.copyOf(runs);
        }
    }

    synchronized void remove(ReplicaRun run) {
        if (runs.remove(run)) {
            save();
        }
    }

    /** Writes the registry, unless the host is closed. */
    synchronized void save() {
        if (!isClosed) {
            saveWith(List.of());
        }
    }

    private void saveWith(List<Entry> starting) {
        var stored = new Registry(Stream.concat(runs.stream().map(ReplicaRun::entry), starting.stream())
                .toList());
        try {
            PrivateFiles.createDirectories(data);
            PrivateFiles.replace(registry, Json.line(stored).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "Could not write {}: {}. If this process is killed, its replicas will be orphaned.",
                    registry,
                    ErrorText.of(e));
        }
    }
}
