package io.headgate.bench.overload;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/**
 * A new memory cgroup without swap, of version 1 or 2. {@link #close} kills its processes by id and removes it; a
 * shutdown hook does the same if the benchmark is interrupted.
 */
final class MemoryCgroup implements AutoCloseable {
    private static final Path MOUNT = Path.of("/sys/fs/cgroup");
    private static final int REMOVAL_ATTEMPTS = 100;

    private final Path directory;
    private final boolean isVersion1;
    private final Thread hook = new Thread(this::remove, "remove-cgroup");
    private boolean countsSockets = true;

    /** Memory in use. The kernel does not count sockets if {@code socketBytes} is empty. */
    record Usage(long anonymousBytes, OptionalLong socketBytes) {
        Usage max(Usage other) {
            return new Usage(
                    Math.max(anonymousBytes, other.anonymousBytes),
                    LongStream.concat(socketBytes.stream(), other.socketBytes.stream())
                            .max());
        }
    }

    private MemoryCgroup(Path directory) {
        this.directory = directory;
        isVersion1 = Files.exists(directory.resolve("memory.limit_in_bytes"));
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Returns the directory of this process's memory cgroup. */
    static Path own() throws IOException {
        Path own = MOUNT;
        for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            if (List.of(fields[1].split(",", -1)).contains("memory")) {
                return Path.of(MOUNT + "/memory" + fields[2]);
            }
            if (fields[1].isEmpty()) {
                own = Path.of(MOUNT + fields[2]);
            }
        }
        return own;
    }

    /** Creates a child of {@code parent}, whose own settings stay unchanged. */
    static MemoryCgroup create(Path parent, long limitBytes) throws IOException {
        Path directory =
                parent.resolve("headgate-overload-" + ProcessHandle.current().pid());
        MemoryCgroup cgroup = null;
        try {
            cgroup = new MemoryCgroup(Files.createDirectory(directory));
            cgroup.limit(limitBytes);
            return cgroup;
        } catch (IOException e) {
            if (cgroup != null) {
                cgroup.close();
            }
            throw new BenchFailure("Could not create a memory cgroup in " + parent + ": " + e + ". Pass --cgroup a"
                    + " writable cgroup whose children have the memory controller, such as " + MOUNT + " for root.");
        }
    }

    private void limit(long bytes) throws IOException {
        if (isVersion1) {
            write("memory.limit_in_bytes", bytes);
            write("memory.swappiness", 0);
            writeIfSupported("memory.memsw.limit_in_bytes", bytes);
            // Version 1 counts sockets only once they have a limit, and never towards the cgroup's own.
            countsSockets = writeIfSupported("memory.kmem.tcp.limit_in_bytes", 1L << 40);
        } else {
            write("memory.max", bytes);
            writeIfSupported("memory.swap.max", 0);
        }
    }

    private void write(String file, long value) throws IOException {
        Files.writeString(directory.resolve(file), Long.toString(value), StandardOpenOption.WRITE);
    }

    private boolean writeIfSupported(String file, long value) {
        try {
            write(file, value);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns a launch that enters the cgroup before it executes the program, with the same process id. */
    ServerLaunch confine(ServerLaunch launch) {
        var command = new ArrayList<>(List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\""));
        command.add(directory.resolve("cgroup.procs").toString());
        command.addAll(launch.command());
        return new ServerLaunch(command, launch.environment());
    }

    List<Long> pids() throws IOException {
        return Files.readAllLines(directory.resolve("cgroup.procs")).stream()
                .map(Long::valueOf)
                .toList();
    }

    Usage usage() throws IOException {
        if (!isVersion1) {
            return new Usage(field("memory.stat", "anon"), OptionalLong.of(field("memory.stat", "sock")));
        }
        return new Usage(
                field("memory.stat", "rss"),
                countsSockets
                        ? OptionalLong.of(
                                Long.parseLong(Files.readAllLines(directory.resolve("memory.kmem.tcp.usage_in_bytes"))
                                        .getFirst()))
                        : OptionalLong.empty());
    }

    long oomKills() throws IOException {
        return field(isVersion1 ? "memory.oom_control" : "memory.events", "oom_kill");
    }

    private long field(String file, String name) throws IOException {
        return Files.readAllLines(directory.resolve(file)).stream()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new BenchFailure(directory.resolve(file) + " has no " + name));
    }

    @Override
    public void close() {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is exiting, and the hook finds nothing to remove.
        }
    }

    private synchronized void remove() {
        for (int attempt = 1; Files.exists(directory); attempt++) {
            try {
                pids().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
                Files.delete(directory);
            } catch (IOException e) {
                if (attempt == REMOVAL_ATTEMPTS) {
                    BenchProgress.say("could not remove " + directory + ": " + e);
                    return;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }
}
