package io.headgate.ratelimit;

import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import org.jspecify.annotations.Nullable;

/**
 * A view of the HTTP request that rate limits are evaluating, in place in its event loop's memory. Confined to one
 * thread; reused for each request.
 */
final class LimitRequest {
    private @Nullable RequestHead head;
    private @Nullable RequestPath path;
    private byte[] clientAddress = {};
    private byte[] route = {};

    /** @param route its host and name */
    void set(RequestHead head, RequestPath path, byte[] clientAddress, byte[] route) {
        this.head = head;
        this.path = path;
        this.clientAddress = clientAddress;
        this.route = route;
    }

    RequestHead head() {
        return there(head);
    }

    RequestPath path() {
        return there(path);
    }

    byte[] clientAddress() {
        return clientAddress;
    }

    byte[] route() {
        return route;
    }

    private static <T> T there(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("no request has been asked about");
        }
        return value;
    }
}
