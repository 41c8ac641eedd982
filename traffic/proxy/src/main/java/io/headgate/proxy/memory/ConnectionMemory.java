package io.headgate.proxy.memory;

import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/**
 * The reservations of one client connection and its requests. {@link #release} returns all of them, and later calls
 * have no effect, so a request that ends with its connection cannot leak any. Confined to one event loop.
 */
public final class ConnectionMemory {
    /** Holds the reservations of a Netty channel. */
    public static final AttributeKey<ConnectionMemory> OF_CHANNEL =
            AttributeKey.valueOf(ConnectionMemory.class, "memory");

    /** The heap and kernel objects of an exchange and of its upstream connection. */
    private static final int REQUEST_BYTES = 12 << 10;

    /** The protocol of a connection, with its heap, native and kernel memory while it is idle. */
    public enum Kind {
        HTTP(6, MemoryPressure.FULL),
        HTTPS(32, MemoryPressure.FULL),
        // Its clients fall back to TCP.
        QUIC(96, MemoryPressure.CLOSE),
        // No relay can be known to be small. Refusing them earlier leaves room for small HTTP requests.
        TCP(10, MemoryPressure.CLOSE),
        TCP_WITH_TLS(40, MemoryPressure.CLOSE),
        UDP(3, MemoryPressure.CLOSE);

        private final int bytes;
        private final MemoryPressure refusedFrom;

        Kind(int kibibytes, MemoryPressure refusedFrom) {
            bytes = kibibytes << 10;
            this.refusedFrom = refusedFrom;
        }

        public int bytes() {
            return bytes;
        }

        MemoryPressure refusedFrom() {
            return refusedFrom;
        }
    }

    private final WorkerMemory worker;
    private final Kind kind;
    private final Runnable disconnect;

    /** Null unless the protocol can announce that an idle connection closes. */
    private @Nullable Runnable drain;

    private int requests;
    private long queuedBytes;
    private long uploadBytes;
    private long quicWindowBytes;

    /** The part of {@link #queuedBytes} that waits for the socket. */
    private long backlogBytes;

    /** When the connection opened, last completed a request, or last left the idle state. */
    private long progressNanos;

    private boolean isDelivering;
    private boolean isShed;
    private boolean isReleased;

    ConnectionMemory(WorkerMemory worker, Kind kind, Runnable disconnect) {
        this.worker = worker;
        this.kind = kind;
        this.disconnect = disconnect;
        progressNanos = worker.tickNanos();
        worker.add(MemoryUse.CONNECTIONS, kind.bytes);
    }

    public NodeMemory account() {
        return worker.account();
    }

    /** Reserves the memory of a request, or of a relay's endpoint. */
    public void requestStarted() {
        if (requests++ == 0) {
            progressNanos = worker.tickNanos();
        }
        add(MemoryUse.REQUESTS, REQUEST_BYTES);
    }

    /** Returns the number of requests in flight. */
    public int requests() {
        return requests;
    }

    public void requestEnded() {
        requests--;
        progressNanos = worker.tickNanos();
        add(MemoryUse.REQUESTS, -REQUEST_BYTES);
    }

    /** Counts data that has to wait for its receiver. A negative number returns it. */
    public void addQueued(long bytes) {
        queuedBytes += bytes;
        add(MemoryUse.QUEUES, bytes);
    }

    /** Sets how much data waits for the client's socket. */
    public void setBacklog(long bytes) {
        addQueued(bytes - backlogBytes);
        backlogBytes = bytes;
    }

    /** Reserves the receive window of a request body, and its possible growth. Negative numbers release them. */
    public void addUpload(long windowBytes, long growthBytes) {
        uploadBytes += windowBytes;
        quicWindowBytes += growthBytes;
        add(MemoryUse.UPLOADS, windowBytes);
        add(MemoryUse.QUIC_WINDOWS, growthBytes);
    }

    private void add(MemoryUse use, long bytes) {
        if (!isReleased) {
            worker.add(use, bytes);
        }
    }

    /** Sets whether closing the connection could still cut off a response that has ended, as it can in QUIC. */
    public void setDelivering(boolean isDelivering) {
        this.isDelivering = isDelivering;
    }

    /** Returns whether the connection has no request, and no data on its way. */
    public boolean isIdle() {
        return requests == 0 && queuedBytes == 0 && !isDelivering;
    }

    boolean isTransferring() {
        return queuedBytes > 0 || uploadBytes > 0;
    }

    boolean hasWaited(long nanos) {
        return worker.tickNanos() - progressNanos >= nanos;
    }

    /** Has {@code goAway} close the connection if it is shed while idle, so that a request on its way is not lost. */
    public void drainBy(Runnable goAway) {
        drain = goAway;
    }

    /** Closes the connection for lack of memory. */
    public void shed() {
        if (isReleased) {
            return;
        }
        account().count(isIdle() ? ShedAction.CLOSED_IDLE : ShedAction.CLOSED_BUSY);
        Runnable goAway = isIdle() ? drain : null;
        if (goAway == null) {
            isShed = true;
            disconnect.run();
            release();
        } else {
            // It keeps its reservations, in case the client continues to use it.
            drain = null;
            progressNanos = worker.tickNanos();
            goAway.run();
        }
    }

    public boolean isShed() {
        return isShed;
    }

    /** Returns all reservations. Idempotent. */
    public void release() {
        add(MemoryUse.CONNECTIONS, -kind.bytes);
        add(MemoryUse.REQUESTS, -(long) requests * REQUEST_BYTES);
        add(MemoryUse.QUEUES, -queuedBytes);
        add(MemoryUse.UPLOADS, -uploadBytes);
        add(MemoryUse.QUIC_WINDOWS, -quicWindowBytes);
        isReleased = true;
        worker.closed(this);
    }
}
