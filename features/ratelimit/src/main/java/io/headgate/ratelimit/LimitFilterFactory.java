package io.headgate.ratelimit;

import io.headgate.configuration.filter.auth.AuthRule;
import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.configuration.filter.files.FilesConfig;
import io.headgate.configuration.filter.spi.FilterPosition;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.ratelimit.WorkerLimitContext.Applied;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the filters of one phase for the routes of one configuration.
 *
 * <p>On a route with {@code auth}, the rate limits of the host and the route that need no identity are early: they run
 * before authentication. On a route with {@code cache}, those that protect endpoints run after the cache, so that it
 * keeps serving while they are saturated. All others run in between. Quotas have a filter of their own.
 */
final class LimitFilterFactory implements FilterProvider.Factory {
    private final FilterPosition position;
    private final Map<String, RunningRateLimit> byRate;
    private final Map<String, RunningConcurrencyLimit> live;
    private final Supplier<ThreadLocal<WorkerLimitContext>> desks;
    private final Map<String, List<String>> limitsOfPools = new HashMap<>();
    private final Set<String> needingIdentity;

    LimitFilterFactory(
            Configuration configuration,
            FilterPosition position,
            Map<String, RunningRateLimit> byRate,
            Map<String, RunningConcurrencyLimit> live,
            Supplier<ThreadLocal<WorkerLimitContext>> desks) {
        this.position = position;
        this.byRate = byRate;
        this.live = live;
        this.desks = desks;
        configuration.pools().forEach(pool -> limitsOfPools.put(pool.name(), pool.rateLimits()));
        needingIdentity = configuration.all(ObjectKind.LIMITS).stream()
                .filter(NamedLimit::needsIdentity)
                .map(NamedLimit::name)
                .collect(Collectors.toSet());
    }

    @Override
    public @Nullable HttpFilter create(HostConfig host, RouteConfig route) {
        Map<String, RouteLimiter> byPool = limiters(route);
        if (byPool.isEmpty()) {
            return null;
        }
        boolean mayRespond = route.pools().isEmpty()
                || route.filter(FilesConfig.class).isPresent()
                || (hasCache(route) && position == FilterPosition.LIMITS);
        List<String> own = route.limits().stream()
                .filter(name -> byRate.containsKey(name) && positionOf(route, name) == position)
                .toList();
        return new LimitFilter(
                desks.get(),
                LimitRequest.routeKey(host, route),
                new RequestPrioritizer(route.priority()),
                byPool,
                new RouteCharges(route, own, needingIdentity),
                /* suspends= */ position == FilterPosition.EARLY_LIMITS
                        || (mayRespond && !route.limits().isEmpty()));
    }

    private Map<String, RouteLimiter> limiters(RouteConfig route) {
        Map<String, RouteLimiter> byPool = new HashMap<>();
        for (String pool : route.pools().isEmpty() ? List.of(LimitFilter.NO_POOL) : route.pools()) {
            List<String> ofPool = limitsOfPools.getOrDefault(pool, List.of());
            List<String> names = Stream.concat(route.limits().stream(), ofPool.stream())
                    .distinct()
                    .filter(name -> byRate.containsKey(name) || live.containsKey(name))
                    .filter(name -> positionOf(route, name) == position)
                    .toList();
            if (!names.isEmpty()) {
                byPool.put(pool, limiter(route, names, ofPool));
            }
        }
        return byPool;
    }

    private FilterPosition positionOf(RouteConfig route, String limit) {
        boolean isOwn = route.limits().contains(limit);
        if (isOwn
                && byRate.containsKey(limit)
                && !needingIdentity.contains(limit)
                && route.filter(AuthRule.class).isPresent()) {
            return FilterPosition.EARLY_LIMITS;
        }
        // A request waits in one queue only, so the concurrency limits without a key stay together.
        RunningConcurrencyLimit concurrency = live.get(limit);
        boolean protectsEndpoints = !isOwn || (concurrency != null && concurrency.slots() == null);
        return protectsEndpoints && hasCache(route) ? FilterPosition.ENDPOINT_LIMITS : FilterPosition.LIMITS;
    }

    private static boolean hasCache(RouteConfig route) {
        return route.filter(CachePolicy.class).isPresent();
    }

    /** A limit that both the route and the pool name is the route's. */
    private RouteLimiter limiter(RouteConfig route, List<String> names, List<String> ofPool) {
        List<Applied> rates = new ArrayList<>();
        List<KeySlots> perKey = new ArrayList<>();
        List<RunningConcurrencyLimit> total = new ArrayList<>();
        for (String name : names) {
            RunningConcurrencyLimit concurrency = live.get(name);
            if (concurrency == null) {
                boolean isPools = !route.limits().contains(name);
                rates.add(new Applied(
                        Objects.requireNonNull(byRate.get(name), name),
                        isPools,
                        /* countsRetries= */ ofPool.contains(name),
                        isPools ? RouteConfig.DEFAULT_COST : route.cost()));
            } else if (concurrency.slots() != null) {
                perKey.add(concurrency.slots());
            } else {
                total.add(concurrency);
            }
        }
        return new RouteLimiter(
                rates.toArray(Applied[]::new),
                perKey.toArray(KeySlots[]::new),
                total.isEmpty()
                        ? null
                        : new ConcurrencyGate(
                                total.toArray(RunningConcurrencyLimit[]::new),
                                /* mayQueue= */ !route.pools().isEmpty()));
    }
}
