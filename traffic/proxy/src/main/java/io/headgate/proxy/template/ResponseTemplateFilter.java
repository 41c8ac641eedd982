package io.headgate.proxy.template;

import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.message.HeaderEdits;
import org.jspecify.annotations.Nullable;

/**
 * Applies the response headers of a route that depend on the request or on the class of the status. The values are
 * expanded when the request arrives, because its head is gone by the time of the response. A route whose headers need
 * the user, the response or a condition has a {@link ResponseRulesFilter} instead.
 */
public final class ResponseTemplateFilter implements HttpFilter {
    private final HeaderTemplates always;
    private final HeaderTemplates onSuccess;
    /** The result for every request; null if a value has variables. */
    private final @Nullable FilterResult constant;

    /** Creates a filter that applies {@code onSuccess} after {@code always}, to 2xx and 3xx responses only. */
    public ResponseTemplateFilter(HeaderTemplates always, HeaderTemplates onSuccess) {
        this.always = always;
        this.onSuccess = onSuccess;
        Edits edits = Edits.of(always.constant(), onSuccess.constant());
        constant = edits == null ? null : new FilterResult.Continue(edits);
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        if (constant != null) {
            return constant;
        }
        var values = Expansion.of(request);
        Edits edits = Edits.of(always.expand(values), onSuccess.expand(values));
        return edits == null ? Template.BAD_VARIABLE : new FilterResult.Continue(edits);
    }

    static boolean isSuccess(ResponseContext response) {
        return response.status() >= 200 && response.status() < 400;
    }

    private record Edits(HeaderEdits always, HeaderEdits onSuccess) implements ExchangeListener {
        static @Nullable Edits of(@Nullable HeaderEdits always, @Nullable HeaderEdits onSuccess) {
            return always == null || onSuccess == null ? null : new Edits(always, onSuccess);
        }

        @Override
        public void onResponse(ResponseContext response) {
            response.editHeaders(always);
            if (isSuccess(response)) {
                response.editHeaders(onSuccess);
            }
        }
    }
}
