package io.headgate.ratelimit.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Divides a rate limit as Hermes, Allegro's message broker, does, as a baseline for ours. It follows "Distributed rate
 * limiting of delivery attempts" (2017) and the sources of Hermes. Each consumer reports the fraction of its rate that
 * it uses, and every 30 seconds rate moves from idle consumers to busy ones. The demand of a busy consumer is unknown,
 * because attempts that were not made cannot be counted. Stateless.
 *
 * <p>Worked number: of 200, two consumers have 100 each. One is idle, the other busy: the next time they have 1 and
 * 199.
 */
final class HermesRateBalancer {
    static final double MIN_RATE = 1;

    /** The utilization above which a consumer is busy. */
    private static final double BUSY = 1 - 0.1;

    private static final double MIN_CHANGE = 0.01;
    private static final double ALLOWED_ERROR = 1;

    private HermesRateBalancer() {}

    /**
     * The balancer's view of a consumer.
     *
     * @param maxRate its assigned rate per second; null before the first assignment
     * @param used its utilization of that rate, {@code 0..1}; null before its first report
     */
    record Consumer(@Nullable Double maxRate, @Nullable Double used) {
        private double rate() {
            return maxRate == null ? 0 : maxRate;
        }

        private boolean isBusy() {
            return used != null && used > BUSY;
        }
    }

    /** Returns the next rate of each consumer, in the same order. */
    static List<Double> balance(double limit, List<Consumer> consumers) {
        double sum = consumers.stream().mapToDouble(Consumer::rate).sum();
        double equal = limit / Math.max(1, consumers.size());
        if (consumers.stream().anyMatch(each -> each.maxRate == null)
                || equal <= MIN_RATE
                || Math.abs(sum - limit) > ALLOWED_ERROR) {
            return consumers.stream().map(_ -> Math.max(MIN_RATE, equal)).toList();
        }
        if (consumers.stream().noneMatch(Consumer::isBusy)) {
            return consumers.stream().map(Consumer::rate).toList();
        }
        double minChange = MIN_CHANGE * limit;
        double freed =
                consumers.stream().mapToDouble(each -> freed(each, minChange)).sum();
        List<Double> busy = busy(
                consumers.stream().filter(Consumer::isBusy).map(Consumer::rate).collect(Collectors.toList()),
                freed,
                minChange);
        List<Double> rates = new ArrayList<>();
        int next = 0;
        for (Consumer each : consumers) {
            rates.add(each.isBusy() ? busy.get(next++) : each.rate() - freed(each, minChange));
        }
        return Collections.unmodifiableList(rates);
    }

    /** Returns the rate to reclaim from a consumer that is not busy. */
    private static double freed(Consumer consumer, double minChange) {
        if (consumer.isBusy() || consumer.used == null) {
            return 0;
        }
        double part = scale(consumer.used) * consumer.rate();
        double taken = part > minChange ? part : 0;
        return consumer.rate() - taken <= MIN_RATE ? consumer.rate() - MIN_RATE : taken;
    }

    private static double scale(double used) {
        return 2 / (used + 1) - 1;
    }

    private static List<Double> busy(List<Double> rates, double freed, double minChange) {
        if (rates.size() == 1) {
            return List.of(rates.getFirst() + freed);
        }
        double sum = rates.stream().mapToDouble(each -> each).sum();
        double equal = sum / rates.size();
        double greedy = rates.stream()
                .filter(each -> each > equal + minChange)
                .mapToDouble(each -> each)
                .sum();
        double taken = rates.stream()
                .filter(each -> each > equal + minChange)
                .mapToDouble(each -> taken(each, sum, equal, minChange))
                .sum();
        return rates.stream()
                .map(each -> each > equal + minChange
                        ? each - taken(each, sum, equal, minChange)
                        : each + (freed + taken) * each / (sum - greedy))
                .toList();
    }

    /** Returns the rate to reclaim from a busy consumer that has more than an equal part. */
    private static double taken(double rate, double sum, double equal, double minChange) {
        double taken = Math.max(rate / 2 * scale(rate / sum), minChange);
        return rate - taken <= equal ? rate - equal : taken;
    }
}
