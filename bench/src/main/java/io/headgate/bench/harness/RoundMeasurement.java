package io.headgate.bench.harness;

import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuTime;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The result of one round of one benchmark scenario on one subject.
 *
 * @param row the row's title
 * @param subject the subject's name
 * @param round from 1
 * @param residentBytes of the subject's processes at the end of the round
 * @param problems why the round is no figure; empty when it is one
 */
public record RoundMeasurement(
        String row,
        String subject,
        int round,
        LoadResult load,
        CpuTime cpu,
        long residentBytes,
        List<String> problems) {

    public static final String CSV_HEADER = "row,subject,round,completed,errors,cpu_ns,user_ns,system_ns,machine_ns,"
            + "cpu_us_per_request,requests_per_s,p50_us,p99_us,rss_bytes,problems";

    public RoundMeasurement {
        problems = List.copyOf(problems);
    }

    public boolean isFigure() {
        return problems.isEmpty();
    }

    /** The same with more reasons why it is no figure. */
    public RoundMeasurement with(List<String> more) {
        var all = Stream.concat(problems.stream(), more.stream()).toList();
        return new RoundMeasurement(row, subject, round, load, cpu, residentBytes, all);
    }

    /** CPU time of one operation. */
    public double cpuMicros() {
        return cpu.nanos() / 1e3 / load.completed();
    }

    /** What the whole machine was busy for one operation: load, backend and subject together. */
    double machineMicros() {
        return cpu.machineNanos() / 1e3 / load.completed();
    }

    /** Returns the line that reports the end of this round, one of {@code rounds}. */
    public String progress(int rounds) {
        return String.format(
                Locale.ROOT,
                "%s %s round %d of %d: %.1f/s, p99 %.0f µs, CPU %.1f µs/op%s",
                row,
                subject,
                round,
                rounds,
                load.requestsPerSecond(),
                load.p99Micros(),
                cpuMicros(),
                isFigure() ? "" : ", void: " + problems);
    }

    public String csv() {
        return String.format(
                Locale.ROOT,
                "%s,%s,%d,%d,%d,%d,%d,%d,%d,%.3f,%.1f,%.1f,%.1f,%d,\"%s\"",
                row,
                subject,
                round,
                load.completed(),
                load.errors(),
                cpu.nanos(),
                cpu.userNanos(),
                cpu.systemNanos(),
                cpu.machineNanos(),
                cpuMicros(),
                load.requestsPerSecond(),
                load.p50Micros(),
                load.p99Micros(),
                residentBytes,
                String.join("; ", problems).replace('"', '\''));
    }
}
