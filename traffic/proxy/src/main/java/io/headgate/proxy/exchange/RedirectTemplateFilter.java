package io.headgate.proxy.exchange;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.route.RouteAction.Redirect;
import io.headgate.proxy.template.Expansion;
import io.headgate.proxy.template.Template;
import org.jspecify.annotations.Nullable;

/**
 * Sends a redirect that has templates, as the last filter of its route.
 *
 * @param fixed the status and the literal parts; each template that is not null replaces the part of its name
 */
public record RedirectTemplateFilter(
        Redirect fixed,
        @Nullable Template location,
        @Nullable Template host,
        @Nullable Template path) implements HttpFilter {

    @Override
    public FilterResult onRequest(FilterContext request) {
        var variables = Expansion.of(request);
        String newLocation = location == null ? fixed.location() : location.expand(variables);
        String newHost = host == null ? fixed.host() : host.expand(variables);
        String newPath = path == null ? fixed.path() : path.expand(variables);
        if ((location != null && newLocation == null)
                || (host != null && newHost == null)
                || (path != null && newPath == null)) {
            return Template.BAD_VARIABLE;
        }
        var redirect = new Redirect(
                fixed.status(), newLocation, fixed.scheme(), newHost, fixed.port(), newPath, fixed.prefix());
        return new FilterResult.Respond(
                Redirects.response(redirect, request.origin(), request.head(), request.path(), request.matchedPath()));
    }
}
