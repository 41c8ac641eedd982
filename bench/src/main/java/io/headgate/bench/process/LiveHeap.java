package io.headgate.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Measures the live heap of a JVM after a garbage collection. The rest of its heap is garbage that has not been
 * collected yet.
 */
public final class LiveHeap {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private LiveHeap() {}

    /** Bytes of the first JVM among these processes, which has to collect for it; empty if there is none. */
    public static OptionalLong bytes(List<Long> pids) throws IOException, InterruptedException {
        for (long pid : pids) {
            if (Files.readSymbolicLink(Path.of("/proc", Long.toString(pid), "exe"))
                    .endsWith("java")) {
                var jcmd =
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
                var histogram = TOTAL.matcher(ExternalCommand.output(jcmd, Long.toString(pid), "GC.class_histogram"));
                return histogram.find() ? OptionalLong.of(Long.parseLong(histogram.group(1))) : OptionalLong.empty();
            }
        }
        return OptionalLong.empty();
    }
}
