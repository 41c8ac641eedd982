package io.headgate.proxy.filter;

import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.proxy.message.HeaderEdits;
import org.jspecify.annotations.Nullable;

/**
 * The request that an {@link HttpFilter} is processing. The event loop reuses the context, and all that it returns, for
 * the next request: a filter copies what it needs after it has returned.
 */
public interface FilterContext {
    /** Returns the head as the client sent it, without any edits. HTTP/2 requests have the same form. */
    RequestHead head();

    RequestPath path();

    /** Returns the client's address, 4 or 16 bytes. Behind a trusted proxy it is the one that the proxy reports. */
    byte[] clientAddress();

    /** Returns the pool chosen for this request, or null on a route that redirects or responds. */
    @Nullable
    String poolName();

    /** Returns the monotonic time at which the request arrived or was last resumed. */
    long nowNanos();

    /** Returns the hold that an earlier filter has placed on this request, or null. */
    FilterResult.@Nullable Hold hold();

    /** Edits the headers that the endpoint gets. The edits apply after those of the route and of earlier filters. */
    void editHeaders(HeaderEdits edits);

    /** Increments one of the route's counters. It survives reloads for as long as the route keeps its name. */
    void count(Enum<?> counter);

    /** Returns the handle that ends the suspension if this call of the filter returns {@link FilterResult.Suspend}. */
    Resumer resumer();
}
