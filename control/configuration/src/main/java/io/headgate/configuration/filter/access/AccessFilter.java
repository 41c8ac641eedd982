package io.headgate.configuration.filter.access;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.LocalResponse;

/** Rejects the clients that a route's policy does not allow. Immutable. */
final class AccessFilter implements HttpFilter {
    enum Counter {
        DENIED
    }

    private static final FilterResult DENIED = forbidden("the client's address is in the route's access.deny");
    private static final FilterResult UNLISTED = forbidden("the client's address is not in the route's access.allow");
    private static final FilterResult TOO_LARGE =
            new FilterResult.Respond(LocalResponse.error(413, FilterContext.BODY_TOO_LARGE)
                    .withDetail("the body exceeds max-body, and the route's access list denies the client"));

    private final AccessPolicy policy;
    private final long maxBodyBytes;

    /** @param maxBodyBytes the route's limit. As in nginx, a denied request that declares more gets 413 and not 403 */
    AccessFilter(AccessPolicy policy, long maxBodyBytes) {
        this.policy = policy;
        this.maxBodyBytes = maxBodyBytes;
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        if (policy.allows(request.clientAddress())) {
            return FilterResult.CONTINUE;
        }
        request.count(Counter.DENIED);
        if (request.head().contentLength() > maxBodyBytes) {
            return TOO_LARGE;
        }
        return policy.denied().contains(request.clientAddress()) ? DENIED : UNLISTED;
    }

    private static FilterResult forbidden(String detail) {
        return new FilterResult.Respond(
                LocalResponse.error(403, "access-denied").withDetail(detail));
    }
}
