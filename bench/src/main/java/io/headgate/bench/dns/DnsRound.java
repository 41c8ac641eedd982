package io.headgate.bench.dns;

import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.harness.TimedLoad;
import io.headgate.bench.load.DatagramLoad;
import io.headgate.bench.load.DatagramWorkload;
import io.headgate.bench.process.CpuClock;
import java.io.IOException;

/** Measures one DNS server in one round of a benchmark scenario. */
final class DnsRound implements TimeSlices.Taker {
    /** Queries under way, as dnsperf has them. */
    private static final int WINDOW = 100;

    private final DnsServerProcess server;
    private final int round;
    private final DatagramWorkload questions;
    private final TimedLoad load;

    DnsRound(DnsServerProcess server, CpuClock clock, int round) throws IOException {
        this.server = server;
        this.round = round;
        questions = server.row().workload();
        var clients = DatagramLoad.open(
                server.port(), questions, server.row().pace(), /* clients= */ 1, WINDOW, /* seed= */ round);
        load = new TimedLoad(clients, server.server().pids(), clock);
    }

    @Override
    public void takeTurn(long nanos) throws IOException, InterruptedException {
        load.takeTurn(nanos);
    }

    @Override
    public RoundMeasurement measurement() throws IOException {
        return load.measurement(server.row().title(), server.subject().name(), round)
                .with(
                        questions instanceof SignedWorkload signed
                                ? signed.problems(SignatureVerifier.of(server.port()))
                                : ((DnsQueryWorkload) questions).problems());
    }

    @Override
    public void close() throws IOException {
        load.close();
    }
}
