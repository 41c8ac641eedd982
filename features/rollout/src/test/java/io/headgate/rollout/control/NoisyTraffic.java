package io.headgate.rollout.control;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.FailureTally;
import io.headgate.rollout.analysis.SignalReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Random traffic of 100 requests a second on each node, of which 0.1% fail, with three kinds of disturbance.
 *
 * <ul>
 *   <li>Each node has a burst about once a minute, independently of the others: 5 to 50% of its requests fail for a
 *       time that is exponentially distributed with a mean of 2 s.
 *   <li>Half of the runs have an outage of 5 to 60 s, in which 10 to 100% fail. It affects all nodes, or the nodes of
 *       one site that has several, and reaches each within 2 s.
 *   <li>In a fifth of the runs, a scanner sends one node 50 further requests a second for a minute, which get 404.
 * </ul>
 */
final class NoisyTraffic implements ModelFleet.Traffic {
    static final double USUAL_RATE = 0.001;

    private static final int REQUESTS_PER_SECOND = 100;
    private static final double NOT_FOUND_RATE = 0.03;
    private static final int HORIZON_SECONDS = 300;

    private final RandomGenerator random;
    private final double candidateRate;
    private final int routes;
    private final List<String> nodes = new ArrayList<>();
    private final Map<String, Disturbance> bursts = new HashMap<>();
    private final Map<String, Disturbance> outages = new HashMap<>();
    private final Map<String, Disturbance> scans = new HashMap<>();

    private record Disturbance(double start, double end, double rate) {
        static final Disturbance NONE = new Disturbance(0, 0, 0);

        double rateIn(int second) {
            return rate * Math.max(0, Math.min(end, second) - Math.max(start, second - 1));
        }
    }

    /** @param candidateRate the share of the requests that fail with the candidate */
    NoisyTraffic(long seed, double candidateRate) {
        random = new SplittableRandom(seed);
        this.candidateRate = candidateRate;
        routes = random.nextInt(1, 6);
        for (String site : List.of("east", "west", "south").subList(0, random.nextInt(2, 4))) {
            IntStream.rangeClosed(1, random.nextInt(1, 5)).forEach(number -> nodes.add(site + "-" + number));
        }
        if (random.nextBoolean()) {
            String site = ModelFleet.siteOf(anyNode());
            List<String> local = nodes.stream()
                    .filter(node -> ModelFleet.siteOf(node).equals(site))
                    .toList();
            double start = random.nextDouble(HORIZON_SECONDS);
            double seconds = random.nextDouble(5, 60);
            double rate = random.nextDouble(0.1, 1);
            for (String node : local.size() > 1 && random.nextBoolean() ? local : nodes) {
                double delayed = start + random.nextDouble(2);
                outages.put(node, new Disturbance(delayed, delayed + seconds, rate));
            }
        }
        if (random.nextInt(5) == 0) {
            double start = random.nextDouble(HORIZON_SECONDS);
            scans.put(anyNode(), new Disturbance(start, start + 60, 50));
        }
    }

    private String anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    List<String> nodes() {
        return nodes;
    }

    @Override
    public List<SignalReading> of(String node, int second, int candidateSeconds) {
        Disturbance burst = bursts.getOrDefault(node, Disturbance.NONE);
        if (burst.end < second - 1 || burst.rate == 0) {
            double start = second - 1 + 60 * random.nextExponential();
            burst = new Disturbance(start, start + 2 * random.nextExponential(), random.nextDouble(0.05, 0.5));
            bursts.put(node, burst);
        }
        double rate = Math.max(
                candidateSeconds < 0 ? USUAL_RATE : candidateRate,
                Math.max(
                        burst.rateIn(second),
                        outages.getOrDefault(node, Disturbance.NONE).rateIn(second)));
        List<SignalReading> readings = new ArrayList<>();
        FailureTally errors = FailureTally.ZERO;
        FailureTally missing = FailureTally.ZERO;
        for (int route = 0; route < routes; route++) {
            double mean = (double) REQUESTS_PER_SECOND / routes;
            long failed = poisson(mean * rate);
            long notFound = poisson(mean * (1 - rate) * NOT_FOUND_RATE
                    + (route == 0 ? scans.getOrDefault(node, Disturbance.NONE).rateIn(second) : 0));
            long total = failed + notFound + poisson(mean * (1 - rate) * (1 - NOT_FOUND_RATE));
            String name = "route " + route;
            readings.add(new SignalReading(
                    name, "host", name, RolloutSignal.SERVER_ERRORS, new FailureTally(total, failed)));
            readings.add(
                    new SignalReading(name, "host", name, RolloutSignal.NOT_FOUND, new FailureTally(total, notFound)));
            errors = errors.plus(new FailureTally(total, failed));
            missing = missing.plus(new FailureTally(total, notFound));
        }
        readings.add(SignalReading.of("host", RolloutSignal.SERVER_ERRORS, errors));
        readings.add(SignalReading.of("host", RolloutSignal.NOT_FOUND, missing));
        return readings;
    }

    /** Knuth's method for small means, and the normal approximation for large ones. */
    private long poisson(double mean) {
        if (mean > 15) {
            return Math.max(0, Math.round(mean + Math.sqrt(mean) * random.nextGaussian()));
        }
        long count = 0;
        double limit = Math.exp(-mean);
        for (double product = random.nextDouble(); product > limit; product *= random.nextDouble()) {
            count++;
        }
        return count;
    }
}
