package io.headgate.node.status;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.configuration.model.BalancingPolicyConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.ProxyStats.PoolView;
import io.headgate.telemetry.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status row of a pool: its configuration and its balancer's state.
 *
 * @param config null: it is no longer configured, and its last connections end
 */
record PoolRow(
        String name, @Nullable PoolConfig config, @Nullable PoolView view, List<EndpointRow> endpoints) {
    static final Relation<PoolRow> RELATION = Relation.<PoolRow>of("pool")
            .labelled("pool", PoolRow::name)
            .scraping(PoolRow::isConfigured)
            .with(
                    text("name", "The name of the pool.", PoolRow::name),
                    flag(
                            "configured",
                            "Whether the pool is still configured; if not, its remaining connections are"
                                    + " draining.",
                            PoolRow::isConfigured),
                    text("policy", "Configured load balancing policy; empty if the pool was removed.", PoolRow::policy),
                    count(
                            "panicWorkers",
                            "Workers in panic mode: they use unavailable endpoints because too few are available.",
                            row -> row.view != null && row.view.inPanic() ? row.view.workers() : 0,
                            gauge("headgate_pool_panic_workers")),
                    rows("endpoints", "The endpoints of the pool.", EndpointRow.RELATION, PoolRow::endpoints),
                    optionalText(
                            "srvProblem",
                            "Why endpoints from SRV records are missing or may be stale; null if there is no problem.",
                            PoolRow::srvProblem));

    /** All that are configured, then those that still have connections open. */
    static List<PoolRow> of(Configuration configuration, ProxyStats stats) {
        List<PoolRow> rows = new ArrayList<>();
        var gone = new TreeSet<>(stats.endpoints().keySet());
        for (PoolConfig config : configuration.pools()) {
            gone.remove(config.name());
            PoolView view = stats.pools().get(config.name());
            rows.add(new PoolRow(config.name(), config, view, EndpointRow.of(config, view, stats)));
        }
        gone.forEach(name -> rows.add(new PoolRow(name, null, null, EndpointRow.ofRemoved(name, stats))));
        return rows;
    }

    private boolean isConfigured() {
        return config != null;
    }

    private @Nullable String srvProblem() {
        if (config == null || config.srvNames().isEmpty()) {
            return null;
        }
        List<String> problems = config.srvNames().stream()
                .flatMap(srv -> Stream.ofNullable(
                        HostNameResolver.ofMachine().service(srv.name()).problem()))
                .toList();
        return problems.isEmpty() ? null : String.join("; ", problems);
    }

    private String policy() {
        return config == null
                ? ""
                : switch (config.policy()) {
                    case BalancingPolicyConfig.RoundRobin() -> "round-robin";
                    case BalancingPolicyConfig.LeastRequest() -> "least-request";
                    case BalancingPolicyConfig.PeakEwma() -> "peak-ewma";
                    case BalancingPolicyConfig.Random() -> "random";
                    case BalancingPolicyConfig.Maglev _ -> "maglev";
                };
    }
}
