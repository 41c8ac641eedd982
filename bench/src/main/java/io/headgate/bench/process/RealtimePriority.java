package io.headgate.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Gives one thread scheduling priority over all ordinary threads. Does nothing without the necessary privilege. */
public final class RealtimePriority {
    private RealtimePriority() {}

    /** For the thread that calls, and what it starts from now on. */
    public static void set(boolean isTaken) throws IOException, InterruptedException {
        var thread = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName();
        var policy = isTaken ? "--rr --pid 1" : "--other --pid 0";
        ExternalCommand.output("sh", "-c", "chrt " + policy + " " + thread + " || true");
    }
}
