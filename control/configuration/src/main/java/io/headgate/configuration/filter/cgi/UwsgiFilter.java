package io.headgate.configuration.filter.cgi;

import io.headgate.proxy.files.ScriptRoot;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.LocalResponse;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sets the variables of a request to a uwsgi pool. Immutable. */
final class UwsgiFilter implements HttpFilter {
    private static final FilterResult NO_ROOT = new FilterResult.Respond(LocalResponse.error(404, "no-script"));

    private final CgiEnvironment variables;
    /** Null unless the root is resolved. */
    private final @Nullable ScriptRoot root;

    UwsgiFilter(CgiConfig config) {
        variables = new CgiEnvironment(config);
        root = config.resolvesRoot()
                ? new ScriptRoot(Objects.requireNonNull(config.root()), /* isResolvedEachTime= */ true)
                : null;
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        return root == null
                ? forward(request, /* realRoot= */ "")
                : root.checkRoot(request, this::forward, _ -> NO_ROOT);
    }

    private FilterResult forward(FilterContext request, String realRoot) {
        Map<String, String> values = variables.forUwsgi(request, realRoot);
        if (values == null) {
            return CgiRejection.BAD_VARIABLE.reject(request);
        }
        request.setCgiVariables(values);
        return FilterResult.CONTINUE;
    }
}
