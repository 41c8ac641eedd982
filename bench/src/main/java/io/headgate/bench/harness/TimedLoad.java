package io.headgate.bench.harness;

import io.headgate.bench.load.SlicedLoad;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.CpuTime;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs a load against a server in time slices and accumulates the server's CPU time. */
public final class TimedLoad implements AutoCloseable {
    private final SlicedLoad load;
    private final List<Long> pids;
    private final CpuClock clock;
    private final List<String> failures = new ArrayList<>();
    private CpuTime cpu = CpuTime.NONE;

    /** Owns the load from now on. */
    public TimedLoad(SlicedLoad load, List<Long> pids, CpuClock clock) {
        this.load = load;
        this.pids = List.copyOf(pids);
        this.clock = clock;
    }

    public void takeTurn(long nanos) throws IOException, InterruptedException {
        if (!failures.isEmpty() || load.hasErrors()) {
            return; // The round is void, and each turn might wait for what is lost.
        }
        var before = clock.sample(pids);
        try {
            load.go(nanos);
        } catch (IOException failure) {
            failures.add(String.valueOf(failure.getMessage()).replaceAll("\\s+", " "));
        }
        cpu = cpu.plus(before.until(clock.sample(pids)));
    }

    /** Of all turns, with the problems that the load knows of. */
    public RoundMeasurement measurement(String row, String subject, int round) throws IOException {
        var result = load.result();
        var problems = new ArrayList<>(failures);
        if (result.completed() == 0) {
            problems.add("nothing completed");
        }
        if (result.errors() > 0) {
            problems.add(result.errors() + " lost or answered wrongly");
        }
        return new RoundMeasurement(row, subject, round, result, cpu, KernelCounters.residentBytes(pids), problems);
    }

    /** Returns this load as one subject's part of a round. */
    public TimeSlices.Taker asTaker(String row, String subject, int round) {
        return new TimeSlices.Taker() {
            @Override
            public void takeTurn(long nanos) throws IOException, InterruptedException {
                TimedLoad.this.takeTurn(nanos);
            }

            @Override
            public RoundMeasurement measurement() throws IOException {
                return TimedLoad.this.measurement(row, subject, round);
            }

            @Override
            public void close() throws IOException {
                TimedLoad.this.close();
            }
        };
    }

    @Override
    public void close() throws IOException {
        load.close();
    }
}
