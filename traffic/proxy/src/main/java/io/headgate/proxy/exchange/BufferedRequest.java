package io.headgate.proxy.exchange;

import io.headgate.http.Trailers;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.spool.BodySpool;
import io.headgate.proxy.spool.BufferCounter;
import io.headgate.proxy.spool.SpoolStorage;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request that is read completely before an endpoint is chosen, and is then sent once for each attempt.
 * Confined to one event loop.
 *
 * <p>An optional body is one that is buffered by default. If it is too long, pauses or finds no space, it is
 * <em>cut</em>: the forwarder sends the part that is here, and streams the rest.
 */
final class BufferedRequest {
    /**
     * In each body timeout, a client must send the space that its body occupies divided by this. The listener only
     * bounds the gaps in a body, so one byte now and then would keep a gigabyte forever.
     */
    private static final int PROGRESS_DIVISOR = 1024;

    /** The longest body that is measured, and the longest pause in it. */
    private static final int MAX_MEASURED_BYTES = 1 << 20;

    private static final long MAX_MEASURED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    enum Purpose {
        /** The route or the endpoint's protocol needs the whole body. */
        REQUIRED,
        /** Learns the length, because WSGI applications take a body without one for empty. Optional. */
        MEASURE,
        /**
         * Keeps a slow client from occupying an application's worker. Optional: a client that is silent for half of
         * its timeout may be waiting for the start of the response.
         */
        SPARE_ENDPOINT
    }

    private final RequestForwarder forwarder;
    private final Downstream downstream;
    private final RouteCounters counters;
    private final long maxBytes;
    private final BodySpool spool;
    private final boolean isOptional;
    private final long maxPauseNanos;

    /** When an optional body last grew, or its client was resumed. */
    private long progressNanos;

    private boolean isCut;
    private boolean isClosed;
    private boolean isComplete;
    private @Nullable Trailers trailers;
    /** The length that the body must have at the next check of its progress. */
    private long dueLength;

    // The current attempt.
    private boolean isSent;
    /** Set while {@link #send} writes, because a write may report that the stream is writable again. */
    private @Nullable UpstreamStream sendingTo;

    BufferedRequest(
            ProxyWorker worker, RequestForwarder forwarder, Downstream downstream, Exchange exchange, Purpose purpose) {
        this.forwarder = forwarder;
        this.downstream = downstream;
        counters = exchange.counters();
        isOptional = purpose != Purpose.REQUIRED;
        SpoolStorage storage =
                worker.local(purpose == Purpose.SPARE_ENDPOINT ? SpoolStorage.OPTIONAL : SpoolStorage.REQUESTS);
        spool = new BodySpool(
                storage, worker.loop(), worker.allocator(), counters, /* isReplayable= */ true, this::spoolChanged);
        progressNanos = System.nanoTime();
        if (purpose == Purpose.MEASURE) {
            maxBytes = MAX_MEASURED_BYTES;
            maxPauseNanos = MAX_MEASURED_PAUSE_NANOS;
            spool.keepInMemory(Integer.MAX_VALUE);
        } else {
            maxBytes = storage.maxFileBytes();
            maxPauseNanos = exchange.workerListener().bodyTimeoutNanos() / 2;
            counters.add(BufferCounter.REQUESTS, 1);
        }
    }

    /** Returns whether a body with this {@code Content-Length} can be buffered. */
    static boolean fits(ProxyWorker worker, long contentLength) {
        return contentLength <= BodySpool.MEMORY_BYTES
                || contentLength <= worker.local(SpoolStorage.REQUESTS).maxFileBytes();
    }

    boolean isOptional() {
        return isOptional;
    }

    /** Returns whether this is only the start of the body. */
    boolean isCut() {
        return isCut;
    }

    long length() {
        return spool.length();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the client.

    /** Takes ownership of a part of the body. Returns false if the client is paused, or buffering has ended. */
    boolean add(ByteBuf data) {
        if (isOptional) {
            progressNanos = System.nanoTime();
            if (spool.length() + data.readableBytes() > maxBytes) {
                spool.append(data);
                cut();
                return false;
            }
        }
        if (spool.length() + data.readableBytes() > maxBytes) {
            data.release();
            refuse(LocalResponse.error(413, FilterContext.BODY_TOO_LARGE));
            return false;
        }
        if (spool.append(data)) {
            return true;
        }
        awaitRoom();
        return false;
    }

    /** Does not wait for space, because partial bodies that wait for each other's space would never complete. */
    private void awaitRoom() {
        if (isOptional && spool.shortage() != null) {
            cut();
            return;
        }
        switch (spool.shortage()) {
            case null -> downstream.pauseRequest();
            case NO_SPACE -> refuse(LocalResponse.error(503, "spool-full"));
            case DISK_ERROR -> refuseForDisk();
        }
    }

    private void refuseForDisk() {
        // For compatibility, it is a 500 if only the pool's protocol asks for buffering.
        refuse(
                forwarder.buffersRequest()
                        ? LocalResponse.error(503, "spool-failed")
                        : LocalResponse.error(500, "spool-failed"));
    }

    private void refuse(LocalResponse response) {
        counters.add(BufferCounter.REFUSED, 1);
        forwarder.giveUp(response);
    }

    /** Returns when an optional body is next tested for a pause. Time spent on the disk is no pause. */
    long pauseDeadlineNanos(long nowNanos) {
        return (spool.isWriting() ? nowNanos : progressNanos) + maxPauseNanos;
    }

    void cut() {
        isCut = true;
        forwarder.stopBuffering(System.nanoTime());
    }

    /** Called once for each body timeout. Returns false after rejecting a request that has made too little progress. */
    boolean checkProgress() {
        if (spool.length() >= dueLength) {
            dueLength = spool.length() + spool.occupiedBytes() / PROGRESS_DIVISOR;
            return true;
        }
        if (spool.isWriting()) {
            refuseForDisk();
        } else {
            forwarder.bodyTimedOut();
        }
        return false;
    }

    void complete(@Nullable Trailers requestTrailers) {
        isComplete = true;
        trailers = requestTrailers;
    }

    /** Returns whether the whole body is there to be sent. */
    boolean isIntact() {
        return isComplete && !spool.isUnreadable();
    }

    private void spoolChanged() {
        if (isComplete || isCut) {
            send();
        } else if (spool.makeRoom()) {
            progressNanos = System.nanoTime();
            downstream.resumeRequest();
        } else {
            awaitRoom();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // To the endpoint.

    /** Starts to send the body to the forwarder's new stream, which has the head. */
    void sendFromStart() {
        isSent = false;
        spool.rewind();
        send();
    }

    /** Returns whether the current attempt has been given the whole body. */
    boolean isSent() {
        return isSent;
    }

    /** Sends and flushes as much as the forwarder's stream accepts. */
    @SuppressWarnings("ReferenceEquality") // streams are compared by identity
    void send() {
        UpstreamStream to = forwarder.stream();
        if (to == null || to == sendingTo || isSent) {
            return;
        }
        if (spool.isUnreadable()) {
            refuseForDisk();
            return;
        }
        sendingTo = to;
        // A write may end the attempt.
        while (forwarder.stream() == to && to.writable()) {
            ByteBuf part = spool.next();
            if (part == null) {
                break;
            }
            to.sendData(part);
        }
        sendingTo = null;
        if (forwarder.stream() == to) {
            isSent = spool.isRead();
            if (isSent && isCut) {
                forwarder.streamRest(to);
                return;
            }
            if (isSent) {
                to.sendEnd(trailers);
            }
            forwarder.bufferedBodyProgressed();
            to.flush();
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    void close() {
        isClosed = true;
        spool.close();
    }
}
