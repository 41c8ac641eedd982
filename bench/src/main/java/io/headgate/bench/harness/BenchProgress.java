package io.headgate.bench.harness;

import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Prints progress messages to standard error, with the time of day in UTC. */
public final class BenchProgress {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");

    private BenchProgress() {}

    public static void say(String line) {
        System.err.println(LocalTime.now(ZoneOffset.UTC).format(TIME) + " " + line);
    }
}
