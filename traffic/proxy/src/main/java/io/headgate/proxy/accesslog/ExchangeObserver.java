package io.headgate.proxy.accesslog;

/**
 * Is notified of every rejected or failed request, and of one successful request per second. All event loops call it,
 * so it must be thread-safe, and must not block or throw.
 */
@FunctionalInterface
public interface ExchangeObserver {
    /** Receives a completed request. */
    void ended(CompletedExchange exchange);
}
