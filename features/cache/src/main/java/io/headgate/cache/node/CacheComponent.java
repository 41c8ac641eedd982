package io.headgate.cache.node;

import io.headgate.cache.disk.DiskTier;
import io.headgate.cache.filter.CacheExplainer;
import io.headgate.cache.store.ResponseCache;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.cache.CacheConfig;
import io.headgate.configuration.explain.CacheExplanation;
import io.headgate.configuration.explain.CachedRouteRequest;
import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.configuration.filter.cache.CredentialFinder;
import io.headgate.configuration.filter.spi.FilterPosition;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.route.ProxySnapshot;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Provides the filters of the routes with the key {@code cache}, and the cache that they share. Thread-safe. */
public final class CacheComponent implements NodeComponent, FilterProvider {
    private final NodeContext context;
    private final PurgeComponent purges;

    /** Null until a route has a cache. It then stays, because unchanged routes keep their filters. */
    private volatile @Nullable CacheService service;

    /** Null unless a route of the active configuration has a cache. */
    private volatile @Nullable CacheConfig active;

    /** Guarded by {@code this}. */
    private boolean awaitsTakeOver;

    public CacheComponent(NodeContext context, PurgeComponent purges) {
        this.context = context;
        this.purges = purges;
        awaitsTakeOver = context.isSuccessor();
    }

    /** Returns null unless a route of the active configuration has a cache. */
    public @Nullable ResponseCache cache() {
        CacheService running = service;
        return running == null || active == null ? null : running.cache();
    }

    public @Nullable DiskTier disk() {
        CacheService running = service;
        return running == null ? null : running.disk();
    }

    /** Explains the part of the cache in a request. Not for an event loop. */
    public CacheExplanation explain(CachedRouteRequest request) {
        return CacheExplainer.explain(request, cache());
    }

    private synchronized CacheService service() {
        CacheService running = service;
        if (running == null) {
            running = new CacheService(context, purges.log(), awaitsTakeOver);
            service = running;
        }
        return running;
    }

    @Override
    public List<FilterProvider> filterProviders() {
        return List.of(this);
    }

    @Override
    public FilterPosition position() {
        return FilterPosition.CACHE;
    }

    @Override
    public Factory prepare(Configuration configuration) {
        var credentials = new CredentialFinder(configuration);
        return (host, route) -> route.filter(CachePolicy.class)
                .map(policy -> service().filter(host, route, policy, credentials.find(route)))
                .orElse(null);
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        boolean isUsed = service != null
                && next.hosts().stream()
                        .flatMap(host -> host.routes().stream())
                        .anyMatch(route -> route.filter(CachePolicy.class).isPresent());
        CacheConfig wanted = isUsed ? Objects.requireNonNullElse(next.cache(), CacheConfig.DEFAULT) : null;
        if (Objects.equals(wanted, active)) {
            return Change.NONE;
        }
        return new Change() {
            @Override
            public void beforeSwap() {
                if (wanted != null) {
                    service().prepare(wanted);
                }
                if (active == null) {
                    service().resize(wanted);
                }
            }

            @Override
            public void commit() {
                service().resize(wanted);
                active = wanted;
            }

            @Override
            public void abort() {
                CacheConfig previous = active;
                if (previous == null || previous.diskBytes() == 0) {
                    service().closeDisk();
                }
            }
        };
    }

    @Override
    public void maintain() {
        CacheService running = service;
        if (running != null) {
            running.maintain();
        }
    }

    @Override
    public void report(StatusRows status) {
        CacheService running = service;
        if (running != null && active != null) {
            status.put(CacheRow.RELATION, running.status());
        }
    }

    /** Returns the memory that the entries take. Any thread. */
    public long memoryBytes() {
        CacheService running = service;
        return running == null ? 0 : running.cache().memory().usedBytes();
    }

    @Override
    public void saveForHandover() {
        CacheService running = service;
        if (running != null) {
            running.saveForHandover();
        }
    }

    @Override
    public void cancelHandover() {
        CacheService running = service;
        if (running != null) {
            running.cancelHandover();
        }
    }

    @Override
    public void release() {
        CacheService running = service;
        if (running != null) {
            running.release();
        }
    }

    @Override
    public synchronized void takeOver() {
        awaitsTakeOver = false;
        CacheService running = service;
        if (running != null) {
            running.takeOver();
        }
    }

    @Override
    public void close() {
        CacheService running = service;
        if (running != null) {
            running.closeDisk();
            running.cache().clear();
        }
    }
}
