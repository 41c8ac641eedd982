package io.headgate.bench.store;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The phases of {@link FleetBenchmark} on one running cluster. Confined to one thread. */
final class FleetTrial {
    private final StoreCluster cluster;
    private final FleetClientProcess survivors;
    private final FleetClientProcess victims;
    private final int clients;
    private final BiConsumer<String, Double> results;
    private final CpuClock clock = CpuClock.ofThisMachine();
    private int revision = 1;
    private long lostLeases;

    /**
     * @param victims runs the third of the clients that is killed
     * @param results receives each value with the title of its row
     */
    FleetTrial(
            StoreCluster cluster,
            FleetClientProcess survivors,
            FleetClientProcess victims,
            int clients,
            BiConsumer<String, Double> results)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.survivors = survivors;
        this.victims = victims;
        this.clients = clients;
        this.results = results;
    }

    void start() throws IOException {
        survivors.execute("apply", revision);
        survivors.execute("start", clients - clients / 3);
        victims.execute("start", clients / 3);
        executeOnAll("await-nodes", clients);
        executeOnAll("await-reports", revision);
    }

    void idle(int seconds) throws IOException, InterruptedException {
        List<Long> clientPids = List.of(survivors.pid(), victims.pid());
        long bytesBefore = transferredBytes();
        CpuClock.Sample storeBefore = clock.sample(cluster.pids());
        CpuClock.Sample clientsBefore = clock.sample(clientPids);
        long startNanos = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        long bytes = transferredBytes() - bytesBefore;
        double elapsed = secondsSince(startNanos);
        results.accept("idle: bytes per client and second", bytes / elapsed / clients);
        results.accept("idle: store CPU, % of a core", 100 * cpuSeconds(storeBefore, cluster.pids()) / elapsed);
        results.accept("idle: clients' CPU, % of a core", 100 * cpuSeconds(clientsBefore, clientPids) / elapsed);
        results.accept("idle: store RSS, MiB", mebibytes(KernelCounters.residentBytes(cluster.pids())));
    }

    void rollOut() throws IOException, InterruptedException {
        long bytesBefore = transferredBytes();
        CpuClock.Sample before = clock.sample(cluster.pids());
        long startNanos = System.nanoTime();
        survivors.execute("apply", ++revision);
        executeOnAll("await-revision", revision);
        results.accept("revision: all serve it, s", secondsSince(startNanos));
        executeOnAll("await-reports", revision);
        results.accept("revision: all have all reports, s", secondsSince(startNanos));
        results.accept("revision: store CPU, s", cpuSeconds(before, cluster.pids()));
        results.accept("revision: kB per client", (transferredBytes() - bytesBefore) / 1e3 / clients);
    }

    /** Kills a third of the clients. */
    void loseAThird() throws IOException {
        executeOnAll("await-nodes", clients);
        lostLeases = victims.execute("lost-leases", 0);
        long startNanos = System.nanoTime();
        victims.kill();
        survivors.execute("await-nodes", clients - clients / 3);
        results.accept("a third is killed: all miss the reports, s", secondsSince(startNanos));
        survivors.execute("await-lost", clients / 3);
        results.accept("peak store RSS, MiB", mebibytes(KernelCounters.greatestResidentBytes(cluster.pids())));
    }

    /** Replaces the killed clients, and runs a global limit and then a quota on all of them. */
    void enforceLimits(int seconds) throws IOException {
        survivors.execute("start", clients);
        survivors.execute("await-nodes", clients);
        results.accept(
                "global limit: worst of 1,000 keys, % of the rate",
                (double) survivors.execute("global-limit", seconds));
        results.accept("global limit: all keys have their shares, s", survivors.execute("negotiation", 0) / 1e3);
        results.accept("quota: all have the exact total, s", survivors.execute("quota", seconds) / 1e3);
    }

    /** Fails if a running client has lost its lease in any phase. */
    void requireNoLostLease() throws IOException {
        lostLeases += survivors.execute("lost-leases", 0);
        results.accept("leases that running clients lost", (double) lostLeases);
        if (lostLeases != 0) {
            throw new BenchFailure("running clients lost " + lostLeases + " leases");
        }
    }

    private void executeOnAll(String command, int number) throws IOException {
        survivors.execute(command, number);
        victims.execute(command, number);
    }

    private long transferredBytes() throws IOException, InterruptedException {
        return survivors.transferredBytes() + victims.transferredBytes();
    }

    private double cpuSeconds(CpuClock.Sample before, List<Long> pids) throws IOException {
        return before.until(clock.sample(pids)).nanos() / 1e9;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static double mebibytes(long bytes) {
        return bytes / (double) (1 << 20);
    }
}
