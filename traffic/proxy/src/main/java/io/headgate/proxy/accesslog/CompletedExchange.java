package io.headgate.proxy.accesslog;

import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.Route;
import org.jspecify.annotations.Nullable;

/**
 * The summary of a completed HTTP request, as reported to an {@link ExchangeObserver}.
 *
 * @param client the peer's IP address, or the one that a trusted proxy forwarded; 4 or 16 bytes, never modified
 * @param route null if no route matched
 * @param pool null if the request reached no pool
 * @param endpoint the last endpoint that was tried; null if there was no attempt
 * @param status the status sent to the client; 0 if the client disconnected first
 * @param reason the reason why Headgate responded itself or aborted the exchange, as listed in
 *     docs/reference/http-statuses.md; null if an endpoint responded
 * @param durationNanos the time from the request head to completion; 0 if the head could not be parsed
 */
@SuppressWarnings("ArrayRecordComponent") // an address, never changed
public record CompletedExchange(
        String listener,
        byte[] client,
        @Nullable Route route,
        @Nullable String pool,
        @Nullable String endpoint,
        int status,
        @Nullable String reason,
        long durationNanos) {
    /** Returns a copy that can be kept after a reload, because it does not refer to the configuration. */
    public CompletedExchange withoutRoute() {
        return new CompletedExchange(
                listener, client, /* route= */ null, pool, endpoint, status, reason, durationNanos);
    }

    /** Returns whether the request was rejected or failed. */
    public boolean isRefusedOrFailed() {
        return isRefusedOrFailed(status, reason);
    }

    public static boolean isRefusedOrFailed(int status, @Nullable String reason) {
        return reason == null ? status >= 500 : status >= 400 || !LocalResponse.isConfigured(reason);
    }
}
