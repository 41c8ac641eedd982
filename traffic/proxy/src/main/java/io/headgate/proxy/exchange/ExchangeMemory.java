package io.headgate.proxy.exchange;

import io.headgate.http.BodyFraming;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.memory.ShedAction;
import io.headgate.proxy.message.LocalResponse;
import org.jspecify.annotations.Nullable;

/**
 * Admits the request and the response of an {@link Exchange} by the node's memory, and holds their reservations. A body
 * of unknown length is admitted as a small one; if it then stays, its connection is among the first to be closed.
 * Confined to one event loop, and reused for successive requests.
 */
final class ExchangeMemory {
    /** The reason of a request that is rejected or closed for lack of memory. */
    static final String REASON = "memory";

    static final LocalResponse REJECTION =
            LocalResponse.error(503, REASON, /* close= */ true).with("retry-after", "1");

    /** The largest body that is still admitted under {@link MemoryPressure#REJECT}. */
    private static final int SMALL_BYTES = 128 << 10;

    /** The initial window of HTTP/2 and HTTP/3, and about what TCP has accepted when reading pauses. */
    private static final int WINDOW_BYTES = 64 << 10;

    /** The concurrent small requests that a connection may have even under {@link MemoryPressure#FULL}. */
    private static final int FEW_REQUESTS = 4;

    /** Null unless a client's request has been admitted. */
    private @Nullable ConnectionMemory connection;

    private boolean isGet;
    private long windowBytes;
    private long growthBytes;

    /** The growth to reserve if a body of unknown length outgrows its first window. */
    private long deferredGrowthBytes;

    private long receivedBytes;

    /**
     * Reserves the memory of a request until {@link #release}, or counts its rejection and returns false.
     *
     * @param maxGrowthBytes see {@link Downstream#windowGrowthBytes}
     */
    boolean admit(ConnectionMemory client, RequestHead request, long maxGrowthBytes) {
        boolean isChunked = request.framing() == BodyFraming.CHUNKED;
        long length = request.framing() == BodyFraming.LENGTH ? request.contentLength() : 0;
        long growth = Math.clamp(length - WINDOW_BYTES, 0, maxGrowthBytes);
        NodeMemory account = client.account();
        boolean isLarge = length > SMALL_BYTES || request.upgradeRequested();
        if (isLarge
                ? !account.hasRoom(growth, MemoryPressure.REJECT)
                : account.isAtLeast(MemoryPressure.FULL) && client.requests() >= FEW_REQUESTS) {
            account.count(ShedAction.REJECTED_REQUEST);
            return false;
        }
        connection = client;
        isGet = request.method() == RequestMethod.GET;
        client.requestStarted();
        if (isChunked || length > 0) {
            windowBytes = isChunked ? WINDOW_BYTES : Math.min(length, WINDOW_BYTES);
            growthBytes = growth;
            deferredGrowthBytes = isChunked ? maxGrowthBytes : 0;
            receivedBytes = 0;
            client.addUpload(windowBytes, growthBytes);
        }
        return true;
    }

    void received(int bytes) {
        receivedBytes += bytes;
        if (deferredGrowthBytes > 0 && receivedBytes > WINDOW_BYTES && connection != null) {
            growthBytes = deferredGrowthBytes;
            deferredGrowthBytes = 0;
            connection.addUpload(0, growthBytes);
        }
    }

    void requestBodyEnded() {
        if (windowBytes > 0 && connection != null) {
            connection.addUpload(-windowBytes, -growthBytes);
            windowBytes = 0;
            growthBytes = 0;
            deferredGrowthBytes = 0;
        }
    }

    /** Returns whether to send an incomplete response, and counts it if not. Only a GET can be repeated safely. */
    boolean admits(ResponseHead response) {
        if (connection == null
                || !connection.account().isAtLeast(MemoryPressure.REJECT)
                || !isGet
                || response.status() / 100 != 2
                || response.contentLength() <= SMALL_BYTES) {
            return true;
        }
        connection.account().count(ShedAction.REJECTED_REQUEST);
        return false;
    }

    /** Returns whether the request's connection has been closed for lack of memory. */
    boolean isShed() {
        return connection != null && connection.isShed();
    }

    void release() {
        if (connection != null) {
            requestBodyEnded();
            connection.requestEnded();
            connection = null;
        }
    }
}
