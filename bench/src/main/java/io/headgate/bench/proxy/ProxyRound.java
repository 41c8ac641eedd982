package io.headgate.bench.proxy;

import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.harness.TimedLoad;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures one proxy in one round, and cross-checks the load generator's results. The backend's counters must agree on
 * the number of requests and show connection reuse, and the kernel must have accepted one connection per request where
 * the scenario requires that.
 */
final class ProxyRound implements TimeSlices.Taker {
    /** Connections to the backend that are no sign of missing reuse: every client may need one of its own at first. */
    private static final long BACKEND_CONNECTIONS = 256;

    private final ProxyTestbed bench;
    private final ProxySubject subject;
    private final ProxyScenario row;
    private final int number;
    private final TimedLoad load;
    private final ContentionReport contention;

    // What others have counted during its turns.
    private long backendRequests;
    private long backendConnections;
    private long accepted;

    ProxyRound(
            ProxyTestbed bench,
            CpuClock clock,
            ProxyTestbed.Running running,
            ProxyScenario row,
            int number,
            ContentionReport contention)
            throws IOException {
        this.bench = bench;
        this.subject = running.subject();
        this.row = row;
        this.number = number;
        this.contention = contention;
        var clients = row.load().open(row.url(running.site()), bench, /* seed= */ number);
        load = new TimedLoad(clients, running.server().pids(), clock);
    }

    @Override
    public void takeTurn(long nanos) throws IOException, InterruptedException {
        var backendBefore = bench.backend().counters();
        long acceptedBefore = KernelCounters.acceptedConnections();
        load.takeTurn(nanos);
        accepted += KernelCounters.acceptedConnections() - acceptedBefore;
        var backend = bench.backend().counters().since(backendBefore);
        backendRequests += backend.requests();
        backendConnections += backend.connections();
    }

    @Override
    public RoundMeasurement measurement() throws IOException {
        var measured = load.measurement(row.title(), subject.name(), number);
        contention.add(measured, backendConnections);
        return measured.isFigure() && row.transport() != ProxyScenario.Transport.DATAGRAMS
                ? measured.with(differences(measured.load().completed()))
                : measured;
    }

    /** What others than the load have counted differently. */
    private List<String> differences(long completed) {
        var problems = new ArrayList<String>();
        long least = completed * row.backendRequestsPerRequest();
        long most = least + row.load().inFlight() + least / 100;
        if (!row.reachesBackend()) {
            return backendRequests == 0
                    ? List.of()
                    : List.of("backend saw " + backendRequests + " requests (expected: 0)");
        }
        if (backendRequests < least || backendRequests > most) {
            problems.add(String.format(
                    Locale.ROOT, "backend saw %d requests (expected: %d..%d)", backendRequests, least, most));
        }
        boolean mayReuse = subject.readsRequests() || !row.hasNewConnectionPerRequest();
        if (mayReuse && backendConnections > BACKEND_CONNECTIONS + completed / 100) {
            problems.add(backendConnections + " new connections to the backend (expected: reuse)");
        }
        long behind = subject.endsConnections() ? backendConnections : 0;
        if (row.hasNewConnectionPerRequest() && accepted - behind < completed) {
            problems.add(accepted + " connections accepted (expected: one per request)");
        }
        return problems;
    }

    @Override
    public void close() throws IOException {
        load.close();
    }
}
