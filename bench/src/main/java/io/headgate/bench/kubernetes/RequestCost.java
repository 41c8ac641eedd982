package io.headgate.bench.kubernetes;

import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.harness.TimedLoad;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.process.CpuClock;
import java.io.IOException;
import java.util.List;

/** Measures the CPU time per request of controllers that alternate in {@link TimeSlices}. */
record RequestCost(String row, RunningGateway gateway, CpuClock clock) implements RoundRunner.Measured {
    private static final int CONNECTIONS = 64;

    static List<RoundMeasurement> measure(String row, List<RunningGateway> gateways, RoundRunner rounds, CpuClock clock)
            throws IOException, InterruptedException {
        List<RequestCost> all =
                gateways.stream().map(each -> new RequestCost(row, each, clock)).toList();
        return rounds.interleave(row, all, (number, seconds) -> round(all, number, seconds));
    }

    private static List<RoundMeasurement> round(List<RequestCost> subjects, int number, int seconds)
            throws IOException, InterruptedException {
        return TimeSlices.shortOnes(seconds).measure(subjects, subject -> subject.open(number), /* seed= */ number);
    }

    @Override
    public BenchSubject contender() {
        return gateway.subject();
    }

    @Override
    public void warmUp(int seconds) throws IOException, InterruptedException {
        round(List.of(this), /* number= */ 0, seconds);
        gateway.server().awaitRest(clock);
    }

    private TimeSlices.Taker open(int round) throws IOException {
        // The route in the middle, so that no subject gains from the order in which it tries routes.
        var clients = RequestLoad.eager(gateway.url(new BenchRoute(gateway.routes() / 2)), CONNECTIONS);
        return new TimedLoad(clients, gateway.server().pids(), clock)
                .asTaker(row, contender().name(), round);
    }
}
