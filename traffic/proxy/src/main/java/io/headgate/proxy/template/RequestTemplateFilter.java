package io.headgate.proxy.template;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.HeaderEdits;
import org.jspecify.annotations.Nullable;

/** Expands the templates in a route's request headers and rewrite. Each component is null if the route has none. */
public record RequestTemplateFilter(
        @Nullable HeaderTemplates headers,
        @Nullable Template path,
        @Nullable Template query,
        @Nullable Template host) implements HttpFilter {

    @Override
    public FilterResult onRequest(FilterContext request) {
        return apply(request, Expansion.of(request)) ? FilterResult.CONTINUE : Template.BAD_VARIABLE;
    }

    /** Returns false if a value is unsafe. */
    boolean apply(FilterContext request, Expansion variables) {
        return editHeaders(request, variables) && rewrite(request, variables);
    }

    /** Returns false if a value is unsafe. */
    private boolean editHeaders(FilterContext request, Expansion variables) {
        if (headers == null) {
            return true;
        }
        HeaderEdits edits = headers.expand(variables);
        if (edits != null) {
            request.editHeaders(edits);
        }
        return edits != null;
    }

    /** Returns false if a value is unsafe. */
    private boolean rewrite(FilterContext request, Expansion variables) {
        if (path == null && query == null && host == null) {
            return true;
        }
        String newPath = path == null ? null : path.expand(variables);
        String newQuery = query == null ? null : query.expand(variables);
        String newHost = host == null ? null : host.expand(variables);
        if ((path != null && newPath == null)
                || (query != null && newQuery == null)
                || (host != null && newHost == null)) {
            return false;
        }
        request.rewrite(newPath, newQuery, newHost);
        return true;
    }
}
