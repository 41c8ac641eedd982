package io.headgate.proxy.template;

import io.headgate.http.MatchContext;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.RequestDetails;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A routed request on which a filter tests conditions like those of a route. Confined to one call of the filter. */
final class FilteredContext implements MatchContext {
    private final FilterContext request;
    /** Null until it is needed. */
    private @Nullable Expansion values;

    FilteredContext(FilterContext request) {
        this.request = request;
    }

    /** Returns the request of this context or of a route lookup. */
    static RequestDetails requestOf(MatchContext context) {
        return context instanceof FilteredContext filtered ? filtered.request : (RequestDetails) context;
    }

    FilterContext request() {
        return request;
    }

    Expansion values() {
        if (values == null) {
            values = Expansion.of(request);
        }
        return values;
    }

    @Override
    public byte[] address() {
        return request.clientAddress();
    }

    @Override
    public <T> T shared(Class<T> type, Supplier<T> create) {
        return type == Expansion.class ? type.cast(values()) : create.get();
    }
}
