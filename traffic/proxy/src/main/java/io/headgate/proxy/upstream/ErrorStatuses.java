package io.headgate.proxy.upstream;

/**
 * The statuses for requests that no endpoint of a pool has accepted. Proxies disagree about them, and error pages,
 * monitors and clients depend on those of the proxy that Headgate replaces.
 */
public enum ErrorStatuses {
    HEADGATE(503, 503, 503),
    NGINX(502, 504, 502),
    CADDY(502, 502, 503);

    private final int refused;
    private final int connectTimeout;
    private final int withoutEndpoint;

    ErrorStatuses(int refused, int connectTimeout, int withoutEndpoint) {
        this.refused = refused;
        this.connectTimeout = connectTimeout;
        this.withoutEndpoint = withoutEndpoint;
    }

    /** Returns the status for a request whose last attempt has failed. */
    public int of(AttemptFailure failure, boolean connectTimedOut) {
        return switch (failure) {
            case CONNECT -> connectTimedOut ? connectTimeout : refused;
            case REFUSED -> refused;
            case OVERLOADED -> withoutEndpoint;
            case RESET, BAD_RESPONSE, TIMEOUT, WRITER_CHANGED, TRAILERS_TOO_LARGE, WEBSOCKET_NOT_SUPPORTED ->
                failure.status();
        };
    }

    /** Returns the status for a request that finds all endpoints down or at their limits. */
    public int withoutEndpoint() {
        return withoutEndpoint;
    }
}
