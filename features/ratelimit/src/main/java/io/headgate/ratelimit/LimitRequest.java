package io.headgate.ratelimit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.template.Expansion;
import io.headgate.proxy.template.Template;
import org.jspecify.annotations.Nullable;

/**
 * A view of the HTTP request that rate limits are evaluating, in place in its event loop's memory. Confined to one
 * thread; reused for each request.
 */
public final class LimitRequest {
    private @Nullable FilterContext context;
    private byte[] route = {};
    /** Null until a limit of this request needs a map. */
    private @Nullable Expansion variables;

    /** Returns the value of the key part {@code route}. */
    public static byte[] routeKey(HostConfig host, RouteConfig route) {
        return (host.id() + "/" + route.name()).getBytes(ISO_8859_1);
    }

    /** Shows another request, whose route has the {@link #routeKey} {@code route}. */
    public void set(FilterContext context, byte[] route) {
        this.context = context;
        this.route = route;
        variables = null;
    }

    RequestHead head() {
        return context().head();
    }

    RequestPath path() {
        return context().path();
    }

    byte[] clientAddress() {
        return context().clientAddress();
    }

    @Nullable
    AuthenticatedUser user() {
        return context().user();
    }

    /** Returns the value of a map, or null if its lookup has reached a limit. */
    @Nullable
    String valueOf(Template map) {
        if (variables == null) {
            variables = Expansion.of(context());
        }
        return map.expand(variables);
    }

    byte[] route() {
        return route;
    }

    private FilterContext context() {
        if (context == null) {
            throw new IllegalStateException("no request has been set");
        }
        return context;
    }
}
