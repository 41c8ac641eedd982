package io.headgate.autoscale.actuator;

import io.headgate.configuration.error.Attempt;
import io.headgate.configuration.yaml.Json;
import io.headgate.pki.PrivateFiles;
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
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The machine on which a node runs replicas: its address, the replicas' log files, and a registry of running processes.
 * The registry is a file, so that the node's next process can adopt or stop them. Thread-safe.
 */
public final class LocalReplicaHost {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicaHost.class);

    /** A log that is longer is put aside, in place of the one before. */
    private static final long MOST_LOG_BYTES = 16L << 20;

    /** The system counts from its own start, which each process computes anew. */
    private static final long ROUNDING_MILLIS = 2_000;

    private final InetAddress host;
    private final Path folder;
    private final Path data;
    private final Path list;

    /** Guarded by this. */
    private final List<Running> running = new ArrayList<>();

    /**
     * A process.
     *
     * @param slot tells the replicas of a target apart; those that are free are taken first
     * @param startedMillis by which another process of the same number is known to be another
     */
    record Running(String target, int slot, long process, long startedMillis, int port, List<String> command) {
        Running {
            command = List.copyOf(command);
        }

        /** Empty if it has ended. */
        Optional<ProcessHandle> handle() {
            return ProcessHandle.of(process)
                    .filter(ProcessHandle::isAlive)
                    .filter(found -> Math.abs(LocalReplicaHost.startedMillis(found) - startedMillis) < ROUNDING_MILLIS);
        }
    }

    private record Kept(List<Running> running) {}

    /**
     * Reads what an earlier process has left.
     *
     * @param host that replicas listen on
     * @param folder of the configuration
     * @param data where logs and the list are
     */
    public LocalReplicaHost(InetAddress host, Path folder, Path data) {
        this.host = host;
        this.folder = folder;
        this.data = data;
        list = data.resolve("processes.json");
        readAgain();
    }

    /** Another process of the node had the list until now. */
    synchronized void readAgain() {
        running.clear();
        if (!Files.exists(list)) {
            return;
        }
        switch (Attempt.at(() -> Json.read(Files.readAllBytes(list), Kept.class))) {
            case Attempt.Made<Kept>(var kept) ->
                kept.running().stream()
                        .filter(each -> each.handle().isPresent())
                        .forEach(running::add);
            case Attempt.Failed<Kept>(var why) ->
                LOG.warn(
                        "Could not read {}: {}. Replicas from the previous run are not adopted; stop them manually.",
                        list,
                        why);
        }
    }

    static long startedMillis(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    InetAddress host() {
        return host;
    }

    Path folder() {
        return folder;
    }

    /** What a command's first word stands for: a file, or what the system finds by that name. */
    static List<String> program(List<String> words, Path folder) {
        String first = words.getFirst();
        if (first.indexOf('/') < 0 && !Files.isExecutable(folder.resolve(first))) {
            return words;
        }
        List<String> found = new ArrayList<>(words);
        found.set(0, folder.resolve(first).normalize().toString());
        return found;
    }

    /** A port that was free a moment ago. A process that finds it taken ends, and gets another one. */
    int freePort() throws IOException {
        try (var probe = new ServerSocket(0, 1, host)) {
            return probe.getLocalPort();
        }
    }

    /** Where a replica's output goes. */
    Path log(String target, int slot) throws IOException {
        PrivateFiles.createFolders(data);
        return logFile(target, slot);
    }

    private Path logFile(String target, int slot) {
        return data.resolve(target + "-" + slot + ".log");
    }

    /** Puts a replica's log aside if it has grown too long; who writes it goes on in the same file. */
    void cutLog(String target, int slot) {
        Path log = logFile(target, slot);
        try {
            if (Files.exists(log) && Files.size(log) > MOST_LOG_BYTES) {
                Files.copy(log, Path.of(log + ".1"), StandardCopyOption.REPLACE_EXISTING);
                try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
                    file.truncate(0);
                }
            }
        } catch (IOException e) {
            LOG.debug("{}: {}", log, e.toString());
        }
    }

    /** Processes of a target that run, or ran when the list was read. */
    synchronized List<Running> of(String target) {
        return running.stream().filter(each -> each.target().equals(target)).toList();
    }

    synchronized List<Running> all() {
        return List.copyOf(running);
    }

    synchronized void add(Running process) {
        running.add(process);
        write();
    }

    synchronized void remove(Running process) {
        if (running.remove(process)) {
            write();
        }
    }

    /** Tells a process to end that nobody has any more. */
    void end(Running process) {
        process.handle().ifPresent(ProcessHandle::destroy);
        remove(process);
    }

    private void write() {
        try {
            PrivateFiles.createFolders(data);
            PrivateFiles.replace(list, Json.line(new Kept(running)).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "Could not write {}: {}. If this process is killed, its replicas will be orphaned.",
                    list,
                    e.toString());
        }
    }
}
