package io.headgate.etcd;

import com.google.protobuf.Message;
import io.headgate.store.Limits;
import java.time.Duration;

/**
 * The adjustable limits of an {@link EtcdServer}, with the meaning of etcd's flags. A member checks them before it
 * proposes a request, so members may differ in them and still apply the same log.
 *
 * @param maxRequestBytes the size of a write request, up to {@link Limits#REQUEST_BYTES_CEILING}
 * @param maxTxnOps the comparisons, or operations of one branch, of a transaction including nested ones, up to {@link
 *     Limits#TXN_OPERATIONS_CEILING}
 * @param authTokenTtl the lifetime of the tokens that the server issues
 */
public record EtcdRequestLimits(int maxRequestBytes, int maxTxnOps, Duration authTokenTtl) {
    /** etcd's default. */
    public static final Duration AUTH_TOKEN_TTL = Duration.ofMinutes(5);

    /** etcd's defaults: 1.5 MiB and 128 operations. */
    public static final EtcdRequestLimits DEFAULT =
            new EtcdRequestLimits(Limits.MAX_REQUEST_BYTES, Limits.MAX_TXN_OPERATIONS);

    /** As in etcd, gRPC reads this much more than the limit, so that a slightly larger request gets a clear error. */
    private static final int MESSAGE_MARGIN_BYTES = 512 * 1_024;

    public EtcdRequestLimits {
        requireWithin("maxRequestBytes", maxRequestBytes, Limits.REQUEST_BYTES_CEILING);
        requireWithin("maxTxnOps", maxTxnOps, Limits.TXN_OPERATIONS_CEILING);
        if (!authTokenTtl.isPositive()) {
            throw new IllegalArgumentException("authTokenTtl: " + authTokenTtl + " (expected: more than 0)");
        }
    }

    /** Limits with the default token lifetime. */
    public EtcdRequestLimits(int maxRequestBytes, int maxTxnOps) {
        this(maxRequestBytes, maxTxnOps, AUTH_TOKEN_TTL);
    }

    private static void requireWithin(String name, int value, int ceiling) {
        if (value < 1 || value > ceiling) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1.." + ceiling + ")");
        }
    }

    boolean isTooLarge(Message request) {
        return request.getSerializedSize() > maxRequestBytes;
    }

    /** The size above which gRPC rejects a message without reading it. */
    int messageBytes() {
        return maxRequestBytes + MESSAGE_MARGIN_BYTES;
    }

    /** The size of a JSON request, where Base64 adds a third to each value and every field has a name. */
    int jsonBytes() {
        return 2 * messageBytes();
    }

    /**
     * The size at which a revision is split for a watch that did not ask for fragments: more than one request can
     * write, together with the previous values.
     */
    int watchResponseBytes() {
        return 4 * Math.max(maxRequestBytes, Limits.MAX_REQUEST_BYTES);
    }
}
