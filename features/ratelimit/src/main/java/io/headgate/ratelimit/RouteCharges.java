package io.headgate.ratelimit;

import io.headgate.configuration.model.RouteConfig;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records which of a route's limits have counted a request, so that none counts it again after an internal redirect.
 * Immutable.
 *
 * <p>A limit has not counted a request on a route without cost, nor, if it needs an identity, a request without a user.
 * Otherwise a redirect from such a route would evade the limit.
 */
public final class RouteCharges {
    /** The names of limits that have counted a request. Shared between requests unless it is still pending. */
    private static final class Receipt implements ExchangeListener {
        private final Set<String> limits;
        private boolean isPending;

        Receipt(Set<String> limits, boolean isPending) {
            this.limits = limits;
            this.isPending = isPending;
        }

        @Override
        public void onDequeued() {
            isPending = false;
        }
    }

    private final Receipt withUser;
    private final Receipt withoutUser;
    private final List<String> ofHost;

    /**
     * @param limits the limits of the host and the route that one filter applies
     * @param needingIdentity includes those of {@code limits} that read the user
     */
    public RouteCharges(RouteConfig route, Collection<String> limits, Set<String> needingIdentity) {
        Set<String> charged = route.cost() == 0 ? Set.of() : Set.copyOf(limits);
        withUser = new Receipt(charged, /* isPending= */ false);
        withoutUser = new Receipt(
                charged.stream().filter(name -> !needingIdentity.contains(name)).collect(Collectors.toSet()),
                /* isPending= */ false);
        ofHost = route.hostLimits();
    }

    /** Returns the names of the limits that must not count the request. An error page uses none of the host's. */
    public Set<String> exempt(FilterContext request) {
        if (!request.isRedirected()) {
            return Set.of();
        }
        Set<String> names = new HashSet<>(request.isForErrorPage() ? ofHost : List.of());
        for (Receipt receipt : request.attachments(Receipt.class)) {
            if (!receipt.isPending) {
                names.addAll(receipt.limits);
            }
        }
        return Collections.unmodifiableSet(names);
    }

    /** Records that the limits have counted the request. */
    public void record(FilterContext request) {
        request.attach(receipt(request));
    }

    /** Records that the limits count the request when it leaves its queue, which the returned listener observes. */
    public ExchangeListener recordOnDequeue(FilterContext request) {
        var pending = new Receipt(receipt(request).limits, /* isPending= */ true);
        request.attach(pending);
        return pending;
    }

    private Receipt receipt(FilterContext request) {
        return request.user() == null ? withoutUser : withUser;
    }
}
