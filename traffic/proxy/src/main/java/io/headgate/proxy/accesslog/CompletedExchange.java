package io.headgate.proxy.accesslog;

import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.Route;
import org.jspecify.annotations.Nullable;

/**
 * The summary of a completed HTTP request, as reported to an {@link ExchangeObserver}.
 *
 * @param client 4 or 16 bytes: who asked, or whom a trusted proxy spoke for; never changed
 * @param route null: none was found
 * @param pool null: it came to none
 * @param endpoint the last one that was tried; null: none was
 * @param status what the client got; 0: it went before there was one
 * @param reason why Headgate answered itself or cut the exchange short, as docs/reference/http-statuses.md lists
 *     them; null: an endpoint answered
 * @param durationNanos from the head to the end; 0 if the head could not be read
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
    /** Whether the client did not get what it came for: it was refused, or something went wrong. */
    public boolean isRefusedOrFailed() {
        return isRefusedOrFailed(status, reason);
    }

    public static boolean isRefusedOrFailed(int status, @Nullable String reason) {
        return reason == null ? status >= 500 : status >= 400 || !LocalResponse.isConfigured(reason);
    }
}
