package io.headgate.cache.filter;

import io.headgate.cache.policy.ResponseRules;
import io.headgate.cache.store.ResponseCache;
import io.headgate.cache.store.StoredResponse;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.filter.FetchHandler;
import io.headgate.proxy.filter.ResponseSource;
import org.jspecify.annotations.Nullable;

/**
 * Replaces an error by a stale response (RFC 5861, section 4), for a request whose own response is not stored. Confined
 * to one event loop.
 */
final class StaleFallback implements FetchHandler {
    private final ResponseCache cache;
    private final CachedRequest client;

    /** Holds a reference to its body until the request has a response. */
    private final @Nullable StoredResponse stale;

    private @Nullable ResponseSource substitute;

    StaleFallback(ResponseCache cache, CachedRequest client, @Nullable StoredResponse stale) {
        this.cache = cache;
        this.client = client;
        this.stale = stale;
        if (stale != null) {
            stale.body().retain();
        }
    }

    /** Records an error in {@code stale}, and returns whether that may be served in its place. */
    static boolean covers(ResponseCache cache, StoredResponse stale, int status) {
        if (!ResponseRules.isError(status)) {
            return false;
        }
        long nowMillis = cache.nowMillis();
        stale.fetchFailed(nowMillis);
        return stale.freshness().mayServeOnError(nowMillis) && cache.isValid(stale);
    }

    static ResponseSource serve(StoredResponse stale, CachedRequest client, int status) {
        stale.body().retain();
        String parameters = "fwd=stale; fwd-status=" + status + "; detail=stale-if-error";
        return client.transfer(stale, CacheOutcome.STALE, new CacheStatusHeader(parameters, /* isValidated= */ false));
    }

    @Override
    public Decision onHead(ResponseHead head, boolean isCloseDelimited) {
        onFailure(head.status());
        return substitute == null ? Decision.PASS : Decision.TAKE;
    }

    @Override
    public void onTaken(Fetch fetch) {
        fetch.cancel();
    }

    @Override
    public void onFailure(int status) {
        if (stale != null && covers(cache, stale, status)) {
            substitute = serve(stale, client, status);
        }
        onCancelled();
    }

    @Override
    public void onCancelled() {
        if (stale != null) {
            stale.body().release();
        }
    }

    @Override
    public @Nullable ResponseSource substitute() {
        return substitute;
    }
}
