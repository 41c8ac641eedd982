package io.headgate.configuration.filter.maxbody;

import io.headgate.http.BodyFraming;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.LocalResponse;

/** Rejects requests whose body is too large. Immutable. */
record MaxBodyFilter(long maxBytes) implements HttpFilter {
    private static final LocalResponse TOO_LARGE = LocalResponse.error(413, FilterContext.BODY_TOO_LARGE);

    enum Counter {
        REJECTED
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        BodyFraming framing = request.head().framing();
        if (framing == BodyFraming.LENGTH && request.head().contentLength() > maxBytes) {
            request.count(Counter.REJECTED);
            return new FilterResult.Respond(TOO_LARGE.withDetail(
                    "the body has " + request.head().contentLength() + " bytes, and max-body allows " + maxBytes));
        }
        if (framing != BodyFraming.CHUNKED) {
            return FilterResult.CONTINUE;
        }
        request.limitBody(maxBytes);
        return new FilterResult.Continue(new RejectionCounter(request.counters()));
    }

    private record RejectionCounter(RouteCounters counters) implements ExchangeListener {
        @Override
        public void onResponse(ResponseContext response) {
            if (FilterContext.BODY_TOO_LARGE.equals(response.reason())) {
                counters.add(Counter.REJECTED, 1);
            }
        }
    }
}
