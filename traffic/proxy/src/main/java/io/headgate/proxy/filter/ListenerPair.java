package io.headgate.proxy.filter;

import org.jspecify.annotations.Nullable;

/** Two {@link ExchangeListener}s of one request, called in order. */
record ListenerPair(ExchangeListener first, ExchangeListener second) implements ExchangeListener {
    @Override
    public void onResponse(ResponseContext response) {
        first.onResponse(response);
        second.onResponse(response);
    }

    @Override
    public boolean mayRedirect() {
        return first.mayRedirect() || second.mayRedirect();
    }

    @Override
    public @Nullable ExchangeListener afterRedirect() {
        ExchangeListener ofFirst = first.afterRedirect();
        return ofFirst == null ? second.afterRedirect() : ExchangeListener.both(ofFirst, second.afterRedirect());
    }

    @Override
    public void onComplete(int status, long endpointNanos) {
        first.onComplete(status, endpointNanos);
        second.onComplete(status, endpointNanos);
    }

    @Override
    public boolean hasWaiters() {
        return first.hasWaiters() || second.hasWaiters();
    }

    @Override
    public void onRetryAfter(int status, long delayNanos) {
        first.onRetryAfter(status, delayNanos);
        second.onRetryAfter(status, delayNanos);
    }

    @Override
    public void onDequeued() {
        first.onDequeued();
        second.onDequeued();
    }

    @Override
    public void onAbandoned() {
        first.onAbandoned();
        second.onAbandoned();
    }

    @Override
    public boolean admitsRetry(long nowNanos) {
        return first.admitsRetry(nowNanos) && second.admitsRetry(nowNanos);
    }
}
