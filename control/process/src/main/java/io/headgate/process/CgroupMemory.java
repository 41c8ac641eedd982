package io.headgate.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the memory limits of this process's cgroups, and how much of them the kernel cannot reclaim. Just below a
 * limit, the kernel keeps dropping the pages of running code, so that every process stalls long before one is killed.
 * Immutable.
 */
final class CgroupMemory {
    /** The least that the code of two Java processes and the kernel's own objects need. */
    static final long RESERVE_BYTES = 24L << 20;

    private static final String STAT = "memory.stat";

    record Usage(long limitBytes, long usedBytes) {}

    private enum Version {
        V1(List.of("memory.limit_in_bytes"), List.of("total_rss", "total_shmem")),
        // Above memory.high, the kernel throttles every allocation.
        V2(
                List.of("memory.max", "memory.high"),
                List.of("anon", "shmem", "sock", "kernel_stack", "pagetables", "slab_unreclaimable"));

        @SuppressWarnings("ImmutableEnumChecker") // List.of
        private final List<String> limitFiles;

        /** The lines of {@code memory.stat} whose memory the kernel cannot drop. */
        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> counters;

        Version(List<String> limitFiles, List<String> counters) {
            this.limitFiles = limitFiles;
            this.counters = counters;
        }
    }

    private record Limit(Version version, Path group, long bytes) {
        long usedBytes() {
            return sum(group.resolve(STAT), version.counters) + (version == Version.V1 ? socketBytes() : 0);
        }

        /** Version 1 counts them only after a limit has been set for them. */
        long socketBytes() {
            return version == Version.V1
                    ? number(group.resolve("memory.kmem.tcp.usage_in_bytes")).orElse(0L)
                    : sum(group.resolve(STAT), List.of("sock"));
        }
    }

    /** The innermost first. */
    private final List<Limit> limits;

    private final boolean hasSwap;

    private CgroupMemory(List<Limit> limits, boolean hasSwap) {
        this.limits = List.copyOf(limits);
        this.hasSwap = hasSwap;
    }

    static CgroupMemory ofThisProcess() {
        return of(Path.of("/proc"), Path.of("/sys/fs/cgroup"));
    }

    /** Finds the limits of the process's cgroup and of its ancestors. */
    static CgroupMemory of(Path proc, Path mount) {
        List<Limit> limits = new ArrayList<>();
        for (String line : lines(proc.resolve("self/cgroup"))) {
            String[] fields = line.split(":", 3);
            if (fields.length == 3 && fields[1].isEmpty()) {
                addLimits(Version.V2, mount, fields[2], limits);
            } else if (fields.length == 3 && fields[1].equals("memory")) {
                addLimits(Version.V1, mount.resolve("memory"), fields[2], limits);
            }
        }
        return new CgroupMemory(limits, sum(proc.resolve("meminfo"), List.of("SwapFree:")) > 0);
    }

    private static void addLimits(Version version, Path mount, String name, List<Limit> limits) {
        Path group = Path.of(mount.toString(), name).normalize();
        for (; group != null && group.startsWith(mount); group = group.getParent()) {
            for (String file : version.limitFiles) {
                Optional<Long> bytes = number(group.resolve(file));
                if (bytes.isPresent()) {
                    limits.add(new Limit(version, group, bytes.get()));
                }
            }
        }
    }

    /** Returns the lowest of the limits and the machine's memory. */
    long limitBytes() {
        long ofMachine = ofMachine(Path.of("/proc")).map(Usage::limitBytes).orElse(Long.MAX_VALUE);
        return limits.stream().mapToLong(Limit::bytes).reduce(ofMachine, Math::min);
    }

    List<Usage> usages() {
        return limits.stream()
                .map(limit -> new Usage(limit.bytes(), limit.usedBytes()))
                .toList();
    }

    /** Returns the socket buffers in the innermost cgroup that has a limit. */
    long socketBytes() {
        return limits.isEmpty() ? 0 : limits.getFirst().socketBytes();
    }

    /** Describes a limit that {@code moreBytes} would nearly reach. Null if there is none, or free swap space. */
    @Nullable
    String shortage(long moreBytes) {
        for (Limit limit : limits) {
            long usedBytes = limit.usedBytes();
            if (!hasSwap && usedBytes + moreBytes > limit.bytes() - RESERVE_BYTES) {
                return "%s uses %s of %s MiB".formatted(limit.group(), usedBytes >> 20, limit.bytes() >> 20);
            }
        }
        return null;
    }

    /** Returns the machine's memory; empty outside Linux. */
    static Optional<Usage> ofMachine(Path proc) {
        List<String> lines = lines(proc.resolve("meminfo"));
        long totalBytes = sum(lines, List.of("MemTotal:")) << 10;
        long availableBytes = sum(lines, List.of("MemAvailable:")) << 10;
        return totalBytes == 0 ? Optional.empty() : Optional.of(new Usage(totalBytes, totalBytes - availableBytes));
    }

    /** Describes a shortage of the machine's memory, or returns null if a twentieth of it is available. */
    static @Nullable String shortageOfMachine(Path proc) {
        return ofMachine(proc)
                .filter(usage -> usage.limitBytes() - usage.usedBytes() < usage.limitBytes() / 20)
                .map(usage -> "the machine has %s of %s MiB available"
                        .formatted((usage.limitBytes() - usage.usedBytes()) >> 20, usage.limitBytes() >> 20))
                .orElse(null);
    }

    /** Returns the anonymous and shared pages of this process; 0 outside Linux. */
    static long residentBytes(Path proc) {
        return sum(proc.resolve("self/status"), List.of("RssAnon:", "RssShmem:")) << 10;
    }

    private static Optional<Long> number(Path file) {
        // No limit is "max", or a number of 19 digits.
        return lines(file).stream()
                .filter(value -> !value.isEmpty() && value.length() < 19 && Character.isDigit(value.charAt(0)))
                .map(Long::valueOf)
                .findAny();
    }

    private static long sum(Path file, List<String> names) {
        return sum(lines(file), names);
    }

    private static long sum(List<String> lines, List<String> names) {
        long sum = 0;
        for (String line : lines) {
            var fields = new StringTokenizer(line);
            if (fields.hasMoreTokens() && names.contains(fields.nextToken()) && fields.hasMoreTokens()) {
                sum += Long.parseLong(fields.nextToken());
            }
        }
        return sum;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException _) {
            return List.of(); // Not Linux, or a cgroup without the memory controller.
        }
    }
}
