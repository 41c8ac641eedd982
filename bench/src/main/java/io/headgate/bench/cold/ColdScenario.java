package io.headgate.bench.cold;

import io.headgate.bench.proxy.ProxyScenario;
import java.util.List;

/**
 * One row of {@link ColdBenchmark}.
 *
 * @param traffic the load that is measured
 * @param target the smallest acceptable share of the warm rate; for {@link Event#HANDOVER_UNDER_LOAD}, the largest
 *     acceptable ratio of the worst second's p99 to the steady one
 */
record ColdScenario(String title, Event event, ProxyScenario traffic, double target) {
    /** A p99 up to this is acceptable whatever the steady one is. */
    private static final double ACCEPTABLE_P99_MILLIS = 50;

    private static final ProxyScenario HTTP1 = layer7("http1-128");
    static final ProxyScenario HTTP2 = layer7("h2-128");

    static final List<ColdScenario> ALL = List.of(
            new ColdScenario("start-http1", Event.START, HTTP1, 0.45),
            new ColdScenario("start-h2", Event.START, HTTP2, 0.45),
            new ColdScenario("handover-http1", Event.HANDOVER, HTTP1, 0.7),
            new ColdScenario("handover-h2", Event.HANDOVER, HTTP2, 0.7),
            new ColdScenario("handover-40%", Event.HANDOVER_UNDER_LOAD, HTTP1, 5));

    /** The reason why the process that is measured is new. */
    enum Event {
        START,
        /** The old process saturates the only core until it is replaced. */
        HANDOVER,
        /** The same on two cores at a fixed rate, measured throughout. */
        HANDOVER_UNDER_LOAD
    }

    private static ProxyScenario layer7(String title) {
        return ProxyScenario.LAYER_7.stream()
                .filter(row -> row.title().equals(title))
                .findFirst()
                .orElseThrow();
    }

    boolean isMetBy(ColdResult result) {
        if (result.cold().errors() > 0) {
            return false;
        }
        double p99Micros = result.cold().p99Micros();
        return event == Event.HANDOVER_UNDER_LOAD
                ? p99Micros
                        <= Math.max(
                                ACCEPTABLE_P99_MILLIS * 1e3,
                                target * result.warm().p99Micros())
                : result.share() >= target;
    }
}
