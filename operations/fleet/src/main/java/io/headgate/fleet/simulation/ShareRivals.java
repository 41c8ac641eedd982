package io.headgate.fleet.simulation;

import io.headgate.fleet.simulation.SharePublished.Consumer;
import io.headgate.fleet.simulation.ShareSimulation.Scheme;
import io.headgate.limit.Allowance;
import io.headgate.limit.Buckets;
import io.headgate.limit.Claims;
import io.headgate.limit.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Other ways to share a limit, in a {@link ShareSimulation}. Nothing fails for them: no message is late or lost. */
final class ShareRivals {
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long BALANCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A change of use that is smaller is not reported. */
    private static final double SIGNIFICANT = 0.09;

    private ShareRivals() {}

    /** Each node has an equal part for ever. */
    static Scheme equal(ShareSimulation simulation) {
        Share part = new Share(
                simulation.limit().perSecond() / simulation.nodes(),
                Math.max(1, simulation.limit().burst() / simulation.nodes()));
        List<Bucket> buckets = buckets(simulation, part);
        return node -> buckets.get(node).admits();
    }

    /** As {@link SharePublished} has it, with its periods. Parts of the burst go with those of the rate. */
    static Scheme published(ShareSimulation simulation) {
        List<Bucket> buckets = buckets(simulation, part(simulation, SharePublished.MIN_RATE));
        every(simulation, REPORT_NANOS, () -> buckets.forEach(Bucket::report));
        every(simulation, BALANCE_NANOS, () -> {
            List<Double> rates = SharePublished.balance(
                    simulation.limit().perSecond(),
                    buckets.stream()
                            .map(each -> new Consumer(each.maxRate, each.used))
                            .toList());
            for (int i = 0; i < rates.size(); i++) {
                buckets.get(i).maxRate = rates.get(i);
            }
        });
        return node -> buckets.get(node).admits();
    }

    private static Share part(ShareSimulation simulation, double rate) {
        Share limit = simulation.limit();
        return new Share(rate, Math.max(1, limit.burst() * rate / limit.perSecond()));
    }

    private static List<Bucket> buckets(ShareSimulation simulation, Share share) {
        return new ArrayList<>(IntStream.range(0, simulation.nodes())
                .mapToObj(_ -> new Bucket(simulation, share))
                .toList());
    }

    private static void every(ShareSimulation simulation, long nanos, Runnable what) {
        simulation.after(nanos, () -> {
            what.run();
            every(simulation, nanos, what);
        });
    }

    /** What one node has. */
    private static final class Bucket {
        private final ShareSimulation simulation;
        private final Allowance allowance;
        private final Buckets buckets;
        private final Claims claims = new Claims();
        private int admitted;

        /** What whoever divides knows of it; null before it was said. */
        private @Nullable Double maxRate;

        private @Nullable Double used;

        Bucket(ShareSimulation simulation, Share share) {
            this.simulation = simulation;
            allowance = Allowance.full(share, simulation.nowNanos());
            buckets = new Buckets(allowance, 0);
        }

        boolean admits() {
            claims.clear();
            claims.add(buckets, 1, 1);
            boolean isAdmitted = claims.take(simulation.nowNanos()) < 0;
            admitted += isAdmitted ? 1 : 0;
            return isAdmitted;
        }

        /** Says which part of its rate it has used, if that is news, and takes up the rate that it has been given. */
        void report() {
            double rate = admitted / (double) TimeUnit.NANOSECONDS.toSeconds(REPORT_NANOS);
            double now = Math.min(1, rate / Math.max(maxRate == null ? SharePublished.MIN_RATE : maxRate, 1));
            used = used == null || Math.abs(now - used) > SIGNIFICANT ? Double.valueOf(now) : used;
            admitted = 0;
            if (maxRate != null) {
                allowance.set(part(simulation, maxRate), simulation.nowNanos());
            }
        }
    }
}
