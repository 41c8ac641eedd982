package io.headgate.bench.sql;

import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/** Measures one round of load on one database. The round is valid only if every acknowledged row is present. */
record SqlRound(CpuClock clock) {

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
}
