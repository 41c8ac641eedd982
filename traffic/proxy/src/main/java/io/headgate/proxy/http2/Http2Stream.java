package io.headgate.proxy.http2;

import io.headgate.proxy.io.TimerWheel;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The flow-control windows and half-close state of one stream of an {@link Http2Connection}. Confined to one event
 * loop.
 *
 * <p>Inbound back-pressure uses flow control: a {@linkplain #pauseReceiving paused} stream returns no credit to the
 * peer, so at most one window of its data is in memory. Outbound, {@link Http2Connection} sends as much as the windows
 * allow and queues the rest here.
 */
abstract class Http2Stream extends TimerWheel.Timer {
    /** The number of queued bytes at which the stream becomes unwritable, without memory pressure. */
    static final int HIGH_WATERMARK_BYTES = 64 * 1024;

    final Http2Connection connection;
    final int id;

    // Receiving.
    /** The number of bytes that the peer may still send. */
    int receiveWindow;
    /** The received bytes not yet credited, because they are too few for a WINDOW_UPDATE or the stream is paused. */
    int withheld;

    private boolean isPaused;
    /** The peer has sent END_STREAM. */
    boolean remoteEnded;

    // Sending.
    /** The number of bytes that may still be sent. It can be negative after the peer reduces the initial window. */
    long sendWindow;

    @Nullable
    ArrayDeque<ByteBuf> unsent;

    int unsentBytes;
    /** Whether the stream is in the connection's queue of streams that have both data and send window. */
    boolean inSendQueue;
    /** Whether END_STREAM follows the queued data. */
    boolean endQueued;

    /** The encoded trailers to send after the queued data. */
    byte @Nullable [] queuedTrailers;

    /** END_STREAM has been sent. */
    boolean localEnded;

    /** Whether the connection has removed the stream, which then neither sends nor receives. */
    boolean closed;
    /** Whether {@link #checkWritable} has returned false, so that the owner waits for {@link #writableAgain}. */
    private boolean full;

    Http2Stream(Http2Connection connection, int id) {
        this.connection = connection;
        this.id = id;
    }

    /** Receives a part of a DATA payload, and takes ownership of it. */
    abstract void received(ByteBuf data);

    /** Called when END_STREAM arrives without trailers. */
    abstract void receivedEnd();

    /** Called when the stream has been reset or its connection has ended. The stream is already closed. */
    abstract void aborted(Http2AbortReason reason);

    /** Called when the stream accepts data again. */
    abstract void writableAgain();

    /** Called when END_STREAM has been sent but not received: the stream is half-closed (local). */
    abstract void sentEnd();

    /** Called when some of the queued data has been sent. */
    abstract void progressed();

    /** Returns whether the stream accepts more data. If not, {@link #writableAgain} follows when it does. */
    final boolean checkWritable() {
        // Stays set until the notification, even across repeated checks, because the owner waits for that call.
        full |= unsentBytes >= connection.size(HIGH_WATERMARK_BYTES) || !connection.writable();
        return !full;
    }

    /** Calls {@link #writableAgain} once, when the queue has fallen below half of the high watermark. */
    final void notifyIfWritable() {
        if (full && !closed && unsentBytes < connection.size(HIGH_WATERMARK_BYTES) / 2) {
            full = false;
            writableAgain();
        }
    }

    /** Returns whether the stream withholds flow-control credit from the peer. */
    final boolean isPaused() {
        return isPaused;
    }

    final void pauseReceiving() {
        isPaused = true;
    }

    final void resumeReceiving() {
        if (isPaused) {
            isPaused = false;
            connection.credit(this, 0);
        }
    }
}
