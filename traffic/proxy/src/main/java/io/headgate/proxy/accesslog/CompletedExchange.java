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
 * @param request {@link Request#UNKNOWN} if the head could not be parsed
 * @param detail the cause of a rejection or failure in words, or null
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
        long durationNanos,
        Request request,
        @Nullable String detail) {
    /**
     * The parts of a request that identify it for an operator.
     *
     * @param method {@code OTHER} for an unusual one
     * @param authority the requested host if no route matched; otherwise empty
     * @param path its beginning
     * @param user the authenticated user's name, or null
     */
    public record Request(
            String method,
            String authority,
            String path,
            @Nullable String user) {
        public static final Request UNKNOWN = new Request("", "", "", /* user= */ null);

        /** Returns the path with a {@link CredentialMask}, which is computed at each call. */
        @Override
        public String path() {
            return CredentialMask.path(path);
        }
    }

    /** Returns a copy that can be kept after a reload, because it does not refer to the configuration. */
    public CompletedExchange withoutRoute() {
        return new CompletedExchange(
                listener, client, /* route= */ null, pool, endpoint, status, reason, durationNanos, request, detail);
    }

    /** Returns whether the request was rejected or failed. */
    public boolean isRefusedOrFailed() {
        return isRefusedOrFailed(status, reason);
    }

    public static boolean isRefusedOrFailed(int status, @Nullable String reason) {
        return reason == null ? status >= 500 : status >= 400 || !LocalResponse.isConfigured(reason);
    }
}
