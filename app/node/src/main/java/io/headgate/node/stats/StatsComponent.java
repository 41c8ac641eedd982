package io.headgate.node.stats;

import io.headgate.component.NodeComponent;
import io.headgate.configuration.filter.spi.FilterPosition;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.filter.stats.StatsConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.route.ProxySnapshot;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Provides the filters of the routes with the action {@code stats}. Thread-safe. */
public final class StatsComponent implements NodeComponent, FilterProvider {
    private final Proxy proxy;

    /** The configuration that the proxy serves. It is set before the swap, because requests may follow at once. */
    private volatile @Nullable Configuration active;

    /** Null until a route needs it. Guarded by {@code this}. */
    private @Nullable StatsResponder responder;

    public StatsComponent(Proxy proxy) {
        this.proxy = proxy;
    }

    @Override
    public List<FilterProvider> filterProviders() {
        return List.of(this);
    }

    @Override
    public FilterPosition position() {
        return FilterPosition.STATS;
    }

    @Override
    public Factory prepare(Configuration configuration) {
        return (_, route) -> route.filter(StatsConfig.class)
                .map(settings -> responder().filter(settings.format()))
                .orElse(null);
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        Configuration previous = active;
        return new Change() {
            @Override
            public void beforeSwap() {
                active = next;
            }

            @Override
            public void commit() {}

            @Override
            public void abort() {
                active = previous;
            }
        };
    }

    @Override
    public Change prepareEndpoints(Configuration next, ProxySnapshot snapshot) {
        return prepare(next, snapshot);
    }

    private synchronized StatsResponder responder() {
        if (responder == null) {
            responder = new StatsResponder(proxy, () -> Objects.requireNonNull(active));
        }
        return responder;
    }

    @Override
    public synchronized void close() {
        if (responder != null) {
            responder.close();
        }
    }
}
