package io.headgate.proxy.upstream;

import io.headgate.balance.BalanceEvent;
import io.headgate.balance.Balancer;
import io.headgate.balance.RetryBudget;
import io.headgate.proxy.stats.ProxyEvent;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The state of one version of a {@link Pool} that all workers share. Thread-safe.
 *
 * @param endpoints in the pool's order
 * @param hasUdpSessions enables eviction, so that other pools do not pay for it
 */
record SharedPool(
        Pool pool,
        Balancer balancer,
        RetryBudget retryBudget,
        List<SharedEndpoint> endpoints,
        AtomicBoolean hasUdpSessions) {
    /** @param before the previous version, whose state carries over; null for a new pool */
    static SharedPool of(Pool pool, List<SharedEndpoint> endpoints, @Nullable SharedPool before, long nowNanos) {
        Pool.RetryBudgetPolicy policy = pool.retryBudget();
        RetryBudget budget = before != null && before.pool.retryBudget().equals(policy)
                ? before.retryBudget
                : new RetryBudget(policy.percent(), policy.minPerSecond(), nowNanos);
        return before == null
                ? new SharedPool(pool, new Balancer(pool.plan(), nowNanos), budget, endpoints, new AtomicBoolean())
                : new SharedPool(
                        pool,
                        before.balancer.successor(pool.plan(), nowNanos),
                        budget,
                        endpoints,
                        before.hasUdpSessions);
    }

    /** Returns the index of {@code endpoint}, or -1 if it has been removed or replaced. */
    int indexOf(SharedEndpoint endpoint) {
        int index = balancer.indexOf(endpoint.endpoint().id());
        return index >= 0 && endpoints.get(index).equals(endpoint) ? index : -1;
    }

    /** Returns the endpoint's state if its connections remain usable under {@code next}, otherwise null. */
    @Nullable
    SharedEndpoint reusableFor(Pool next, Pool.Endpoint endpoint) {
        int index = balancer.indexOf(endpoint.id());
        boolean isReusable = index >= 0
                && next.protocol() == pool.protocol()
                && next.proxyHeader() == pool.proxyHeader()
                && Objects.equals(next.tls(), pool.tls())
                && endpoints.get(index).endpoint().destination().equals(endpoint.destination());
        return isReusable ? endpoints.get(index) : null;
    }

    /** Publishes the balancer's pending events, as those of {@code worker}. */
    void publishEvents(ProxyEvent.Sink events, int worker) {
        for (BalanceEvent event : balancer.takeEvents()) {
            events.accept(new ProxyEvent.Balance(pool.name(), worker, event));
        }
    }
}
