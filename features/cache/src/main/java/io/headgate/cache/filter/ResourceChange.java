package io.headgate.cache.filter;

import io.headgate.cache.policy.Invalidations;
import io.headgate.cache.store.ResponseCache;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.FetchHandler;

/** Invalidates the URLs that a request with an unsafe method has changed (RFC 9111, section 4.4). Immutable. */
record ResourceChange(ResponseCache cache, RequestKeys keys, String authority, String target) implements FetchHandler {
    @Override
    public Decision onHead(ResponseHead head, boolean isCloseDelimited) {
        if (head.status() < 400) {
            cache.invalidate(keys.url(authority, target));
            for (String other : Invalidations.targets(head, authority, target)) {
                cache.invalidate(keys.url(authority, other));
            }
        }
        return Decision.PASS;
    }
}
