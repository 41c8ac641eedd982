package io.headgate.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One round of one name server, made of short turns. What a query costs on a virtual machine changes by a fifth from
 * one second to the next; servers that take turns several times a second meet the same machine.
 */
final class DnsRound implements AutoCloseable {
    private static final int TURNS_PER_SECOND = 10;

    /** Queries under way, as dnsperf has them. */
    private static final int WINDOW = 100;

    private final NameServer server;
    private final int round;
    private final List<Long> pids;
    private final Questions questions;
    private final DatagramLoad session;
    private final List<String> problems = new ArrayList<>();
    private CpuTime cpu = CpuTime.NONE;

    private DnsRound(NameServer server, int round) throws IOException {
        this.server = server;
        this.round = round;
        pids = server.server().pids();
        questions = new Questions(server.row().content(), server.row().subnet());
        session = DatagramLoad.open(
                server.port(), questions, server.row().pace(), /* clients= */ 1, WINDOW, /* seed= */ round);
    }

    /** Puts each under its row's load for so many seconds in all. */
    static List<Measurement> measure(List<NameServer> servers, CpuClock clock, int round, int seconds)
            throws IOException {
        var rounds = new ArrayList<DnsRound>();
        var measurements = new ArrayList<Measurement>();
        try {
            for (var server : servers) {
                rounds.add(new DnsRound(server, round));
            }
            for (int turn = 0; turn < seconds * TURNS_PER_SECOND; turn++) {
                for (var each : rounds) {
                    each.takeTurn(clock);
                }
            }
            for (var each : rounds) {
                measurements.add(each.measurement());
            }
            return measurements;
        } finally {
            for (var each : rounds) {
                each.close();
            }
        }
    }

    private void takeTurn(CpuClock clock) throws IOException {
        if (!problems.isEmpty() || session.hasErrors()) {
            return; // The round is void, and each turn might wait for what is lost.
        }
        var before = clock.sample(pids);
        try {
            session.go(TimeUnit.SECONDS.toNanos(1) / TURNS_PER_SECOND);
        } catch (IOException failure) {
            problems.add(String.valueOf(failure.getMessage()));
        }
        cpu = cpu.plus(before.until(clock.sample(pids)));
    }

    private Measurement measurement() throws IOException {
        var load = session.result();
        var all = new ArrayList<>(problems);
        if (load.completed() == 0) {
            all.add("nothing completed");
        }
        if (load.errors() > 0) {
            all.add(load.errors() + " queries lost or answered wrongly");
        }
        all.addAll(questions.problems());
        return new Measurement(
                server.row().title(), server.subject().name(), round, load, cpu, Kernel.residentBytes(pids), all);
    }

    @Override
    public void close() throws IOException {
        session.close();
    }
}
