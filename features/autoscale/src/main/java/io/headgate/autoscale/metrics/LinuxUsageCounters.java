package io.headgate.autoscale.metrics;

import io.headgate.autoscale.metrics.LocalUsageMeter.CounterSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the CPU and memory counters of local replicas from cgroup v2 and {@code /proc}. Immutable. */
final class LinuxUsageCounters {
    /** Linux tells user space so, whatever it counts itself. */
    private static final double TICKS_PER_SECOND = 100;

    /** Places in {@code stat} after the name, which is field 2 and may have spaces: fields 14 to 17, and 22. */
    private static final int FIRST_TIME = 11;

    private static final int START_TIME = 19;

    private final Path processes;
    private final Path groups;

    /**
     * @param processes usually {@code /proc}
     * @param groups usually {@code /sys/fs/cgroup}
     */
    LinuxUsageCounters(Path processes, Path groups) {
        this.processes = processes;
        this.groups = groups;
    }

    /**
     * Returns the replicas, replacing each process that has a cgroup of its own, such as {@code systemd-run --scope}
     * creates, with that cgroup. The cgroup also accounts for processes that can no longer be traced to the replica,
     * and counts OOM kills among its processes.
     */
    Map<String, LocalReplica> byGroups(Map<String, LocalReplica> replicas) {
        Map<String, Path> groups = new TreeMap<>();
        Path own;
        try {
            own = group("self");
            for (Map.Entry<String, LocalReplica> each : replicas.entrySet()) {
                if (each.getValue() instanceof LocalReplica.Processes(long pid, var _)) {
                    groups.put(each.getKey(), group(Long.toString(pid)));
                }
            }
        } catch (IOException _) {
            return replicas; // a process has exited or has no cgroups; the next poll checks again
        }
        Map<String, LocalReplica> placed = new TreeMap<>(replicas);
        groups.forEach((name, group) -> {
            boolean isItsOwn = !group.equals(own) && Collections.frequency(groups.values(), group) == 1;
            if (isItsOwn && Files.exists(group.resolve("memory.current"))) {
                placed.put(name, new LocalReplica.Group(group));
            }
        });
        return placed;
    }

    /** What its counters say; empty if it does not run. */
    Optional<CounterSample> look(LocalReplica replica) throws IOException {
        try {
            return Optional.of(
                    switch (replica) {
                        case LocalReplica.Group(Path folder) -> group(folder);
                        case LocalReplica.Processes(long pid, var others) -> processes(pid, others);
                    });
        } catch (NoSuchFileException e) {
            if (isGone(replica)) {
                return Optional.empty();
            }
            throw new IOException(e.getFile() + " does not exist. Use cgroup v2 with memory and CPU accounting.", e);
        }
    }

    private boolean isGone(LocalReplica replica) {
        return switch (replica) {
            case LocalReplica.Group(Path folder) -> !Files.isDirectory(folder);
            case LocalReplica.Processes(long pid, var _) -> !Files.isDirectory(processes.resolve(Long.toString(pid)));
        };
    }

    private static CounterSample group(Path folder) throws IOException {
        double used = number(folder.resolve("cpu.stat"), "usage_usec") / 1e6;
        double bytes = Double.parseDouble(
                Files.readString(folder.resolve("memory.current")).strip());
        // The kernel reclaims inactive file pages before it OOM-kills a process.
        double idle = number(folder.resolve("memory.stat"), "inactive_file");
        // A directory that is recreated under the same name has a different file key.
        Object key = Files.readAttributes(folder, BasicFileAttributes.class).fileKey();
        return new CounterSample(
                String.valueOf(key), used, Math.max(0, bytes - idle), kills(folder), kills(folder.resolve("..")));
    }

    /** Of a file with a name and a number in each line; 0 if it has no such name. */
    private static double number(Path file, String name) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(name + " ")) {
                return Double.parseDouble(line.substring(name.length() + 1).strip());
            }
        }
        return 0;
    }

    private CounterSample processes(long pid, List<Long> others) throws IOException {
        String[] first = stat(pid);
        double ticks = ticks(first);
        double bytes = bytes(pid);
        for (long other : others) {
            try {
                double its = ticks(stat(other));
                bytes += bytes(other);
                ticks += its;
            } catch (IOException _) {
                // It has ended since, and its parent counts it.
            }
        }
        return new CounterSample(
                pid + " since " + first[START_TIME],
                ticks / TICKS_PER_SECOND,
                bytes,
                /* kills= */ 0,
                kills(group(Long.toString(pid))));
    }

    private String[] stat(long pid) throws IOException {
        String stat = Files.readString(processes.resolve(pid + "/stat"));
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    }

    /** Of itself and of all children that have ended. */
    private static double ticks(String... stat) {
        double ticks = 0;
        for (int i = 0; i < 4; i++) {
            ticks += Double.parseDouble(stat[FIRST_TIME + i]);
        }
        return ticks;
    }

    /** Its part of what it shares with others, where that may be read: workers share most of their memory. */
    private double bytes(long pid) throws IOException {
        Path folder = processes.resolve(Long.toString(pid));
        try {
            return kilobytes(folder.resolve("smaps_rollup"), "Pss:");
        } catch (IOException _) {
            return kilobytes(folder.resolve("status"), "VmRSS:");
        }
    }

    private static double kilobytes(Path file, String name) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(name)) {
                return 1024 * Double.parseDouble(line.replaceAll("[^0-9]", ""));
            }
        }
        return 0;
    }

    /** Returns the cgroup directory of a process, which it may share with its parent. */
    private Path group(String process) throws IOException {
        for (String line : Files.readAllLines(processes.resolve(process + "/cgroup"))) {
            if (line.startsWith("0::/")) {
                return groups.resolve(line.substring("0::/".length()));
            }
        }
        return groups;
    }

    /** Returns the cgroup's OOM kill count, or 0 if it has no such counter, as in the root cgroup. */
    private static long kills(Path group) throws IOException {
        Path events = group.resolve("memory.events");
        return Files.exists(events) ? (long) number(events, "oom_kill") : 0;
    }
}
