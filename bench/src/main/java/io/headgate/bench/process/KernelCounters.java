package io.headgate.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** Reads resident memory and TCP connection counts from the Linux kernel. */
public final class KernelCounters {
    private KernelCounters() {}

    /** Descriptors that this process, and what it starts, may have. */
    public static long mostOpenFiles() throws IOException {
        try (var lines = Files.lines(Path.of("/proc/self/limits"))) {
            return lines.filter(line -> line.startsWith("Max open files"))
                    .map(line ->
                            line.substring("Max open files".length()).strip().split(" +", -1)[0])
                    .mapToLong(soft -> soft.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(soft))
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        }
    }

    /** Resident bytes of processes added up; pages that two of them share count twice. */
    public static long residentBytes(Collection<Long> pids) throws IOException {
        return fieldBytes(pids, "status", "VmRSS:");
    }

    /** The same for the moment of its life at which each had most. */
    public static long greatestResidentBytes(Collection<Long> pids) throws IOException {
        return fieldBytes(pids, "status", "VmHWM:");
    }

    /** Returns the sum of the processes' proportional set sizes, in which a shared page is divided among its users. */
    public static long proportionalBytes(Collection<Long> pids) throws IOException {
        return fieldBytes(pids, "smaps_rollup", "Pss:");
    }

    /** Resets the peak that {@link #greatestResidentBytes} reports to the current value; see proc_pid_clear_refs(5). */
    public static void resetGreatestResidentBytes(Collection<Long> pids) throws IOException {
        for (long pid : pids) {
            Files.writeString(Path.of("/proc", Long.toString(pid), "clear_refs"), "5");
        }
    }

    /**
     * What a file of a process or thread says; nothing if that has ended, be it between opening the file and reading
     * it.
     */
    static String ofProcess(Path file) throws IOException {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            if (Files.exists(file)) {
                throw failure;
            }
            return "";
        }
    }

    private static long fieldBytes(Collection<Long> pids, String file, String field) throws IOException {
        long kibibytes = 0;
        for (long pid : pids) {
            kibibytes += ofProcess(Path.of("/proc", Long.toString(pid), file))
                    .lines()
                    .filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        }
        return kibibytes * 1024;
    }

    /** TCP connections that this network namespace has accepted since it began. */
    public static long acceptedConnections() throws IOException {
        var tcp = Files.readAllLines(Path.of("/proc/net/snmp")).stream()
                .filter(line -> line.startsWith("Tcp:"))
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
        return Long.parseLong(tcp.get(1).get(tcp.get(0).indexOf("PassiveOpens")));
    }

    /** TCP connections that have ended and keep their ports for up to a minute (TIME_WAIT). */
    public static long endedConnections() throws IOException {
        return Files.readAllLines(Path.of("/proc/net/sockstat")).stream()
                .filter(line -> line.startsWith("TCP:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll(".* tw (\\d+).*", "$1")))
                .sum();
    }

    /** The processor, its number of cores, and the kernel's release. */
    public static String machine() throws IOException {
        // Not what the virtual machine has: it may be confined to one of them.
        var processors = Files.readAllLines(Path.of("/proc/cpuinfo"));
        long cores =
                processors.stream().filter(line -> line.startsWith("processor")).count();
        var model = processors.stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(System.getProperty("os.arch"));
        return model + ", " + cores + " cores, " + System.getProperty("os.name") + " "
                + System.getProperty("os.version");
    }
}
