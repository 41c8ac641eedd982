package io.headgate.configuration.filter.redirect;

import io.headgate.configuration.model.RouteConfig;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.LocalResponse;
import org.jspecify.annotations.Nullable;

/** Keeps clients from an internal route. It is a filter so that its 404 has the host's headers and error page. */
public final class InternalRouteGuard implements HttpFilter {
    private static final FilterResult NOT_FOUND =
            new FilterResult.Respond(LocalResponse.error(404, "no-route").withDetail("the route is internal"));

    private InternalRouteGuard() {}

    /** Returns the guard, or null for a public route. */
    public static @Nullable HttpFilter of(RouteConfig route) {
        return route.visibility() == RouteConfig.Visibility.PUBLIC ? null : new InternalRouteGuard();
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        return request.isRedirected() ? FilterResult.CONTINUE : NOT_FOUND;
    }
}
