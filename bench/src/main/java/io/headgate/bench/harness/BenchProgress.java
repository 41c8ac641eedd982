package io.headgate.bench.harness;

import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Lines on standard error that say what is going on, with the time of day in UTC. */
public final class BenchProgress {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");

    private BenchProgress() {}

    public static void say(String line) {
        System.err.println(LocalTime.now(ZoneOffset.UTC).format(TIME) + " " + line);
    }
}
