package io.headgate.bench.sql;

import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.CpuTime;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/** Measures one round of load on one database. The round is valid only if every acknowledged row is present. */
record SqlRound(CpuClock clock) {
    private static final int EXIT_POLLS = 20;
    private static final long EXIT_POLL_MILLIS = 5;

    RoundMeasurement measure(
            String subject, RunningDatabase server, SqlScenario row, SqlDataset content, int number, int seconds)
            throws IOException, InterruptedException {
        var problems = new ArrayList<String>();
        var load = new LoadResult(0, 0, 0, Double.NaN, Double.NaN);
        var before = clock.sample(server.pids());
        var after = before;
        try (var clients = SqlLoad.open(server, row, content)) {
            long numbered = content.made().get();
            long inserted = SqlDataset.inserted(server);
            before = clock.sample(server.pids());
            load = clients.run(TimeUnit.SECONDS.toNanos(seconds));
            after = clock.sample(server.pids());
            problems.addAll(clients.problems());
            long missing = content.made().get() - numbered - (SqlDataset.inserted(server) - inserted);
            if (missing != 0) {
                problems.add(missing + " rows are not there");
            }
        } catch (SQLException failure) {
            problems.add(String.valueOf(failure.getMessage()));
        }
        if (load.completed() == 0) {
            problems.add("nothing completed");
        }
        long resident = KernelCounters.residentBytes(server.pids());
        return new RoundMeasurement(row.title(), subject, number, load, before.until(after), resident, problems);
    }

    RoundMeasurement measure(String subject, RunningDatabase server, PgbenchScenario row, int number, int seconds)
            throws IOException, InterruptedException {
        try (var connection = server.connect()) {
            long committed = PgbenchScenario.committed(connection);
            var pids = server.pids();
            var before = clock.sample(pids);
            var load = PgbenchScenario.run(server, seconds);
            // A backend that exits during the sample could count twice, or not at all.
            for (int poll = 0; poll < EXIT_POLLS && !pids.containsAll(server.pids()); poll++) {
                Thread.sleep(EXIT_POLL_MILLIS);
            }
            var cpu = before.until(clock.sample(server.pids()));
            // Only the ticks include the threads and processes that ended with their connections.
            var ticked = new CpuTime(
                    cpu.userNanos() + cpu.systemNanos(), cpu.userNanos(), cpu.systemNanos(), cpu.machineNanos());
            long resident = KernelCounters.residentBytes(server.pids());
            var problems = PgbenchScenario.verify(connection, load, committed);
            return new RoundMeasurement(row.title(), subject, number, load, ticked, resident, problems);
        } catch (SQLException failure) {
            throw new IOException(subject + ": " + failure.getMessage(), failure);
        }
    }
}
