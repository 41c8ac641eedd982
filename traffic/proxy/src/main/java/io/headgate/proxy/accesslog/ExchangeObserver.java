package io.headgate.proxy.accesslog;

/**
 * Hears of every request that was refused or failed, and of one of the others each second. Each event loop has its own
 * and calls it there: it must not block, nor throw.
 */
@FunctionalInterface
public interface ExchangeObserver {
    /** A request is over. */
    void ended(CompletedExchange exchange);
}
