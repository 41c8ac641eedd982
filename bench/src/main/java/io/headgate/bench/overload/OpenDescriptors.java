package io.headgate.bench.overload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The descriptors of a subject's processes.
 *
 * @param backend connections to the backend, which a subject may keep in its pool
 * @param others the remaining ones, counted by their target without numbers and names of jars
 */
record OpenDescriptors(int backend, SortedMap<String, Integer> others) {
    private static final Pattern VARYING = Pattern.compile("[^/]+(?=\\.jar$)|[0-9a-f-]{8,}|[0-9]+");

    /** Headgate keeps large cached bodies in memory files, which rightly outlast their clients. */
    private static final String CACHED_BODY = "/memfd:headgate-cache";

    static OpenDescriptors of(List<Long> pids, List<Integer> backendPorts) throws IOException {
        // A health check's connection may open or close while the descriptors are listed.
        Set<String> backendSockets = new HashSet<>(socketsTo(backendPorts));
        var targets = new ArrayList<String>();
        for (long pid : pids) {
            String[] descriptors = Path.of("/proc/" + pid + "/fd").toFile().list();
            for (String descriptor : descriptors == null ? new String[0] : descriptors) {
                try {
                    targets.add(Files.readSymbolicLink(Path.of("/proc/" + pid + "/fd/" + descriptor))
                            .toString());
                } catch (IOException _) {
                    // The descriptor has been closed, or the process has exited.
                }
            }
        }
        backendSockets.addAll(socketsTo(backendPorts));
        var others = new TreeMap<String, Integer>();
        int backend = 0;
        for (String target : targets) {
            if (backendSockets.contains(target)) {
                backend++;
            } else if (!target.startsWith(CACHED_BODY)) {
                others.merge(VARYING.matcher(target).replaceAll("*"), 1, Integer::sum);
            }
        }
        return new OpenDescriptors(backend, others);
    }

    private static List<String> socketsTo(List<Integer> ports) throws IOException {
        var sockets = new ArrayList<String>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] fields = line.strip().split(" +", -1);
                int colon = fields[2].indexOf(':');
                if (colon > 0 && ports.contains(Integer.parseInt(fields[2].substring(colon + 1), 16))) {
                    sockets.add("socket:[" + fields[9] + "]");
                }
            }
        }
        return sockets;
    }

    int otherCount() {
        return others.values().stream().mapToInt(Integer::intValue).sum();
    }
}
