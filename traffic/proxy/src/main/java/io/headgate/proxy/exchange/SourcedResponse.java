package io.headgate.proxy.exchange;

import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.ResponseSink;
import io.headgate.proxy.filter.ResponseSource;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.FileRegion;
import java.util.concurrent.Executor;

/**
 * Passes the response of a {@link ResponseSource} to an {@link Exchange}. There is one for each response, so that late
 * calls of a source cannot reach the exchange's next request. Confined to one event loop.
 */
final class SourcedResponse implements ResponseSink {
    private final ProxyWorker worker;
    private final Exchange exchange;
    private final Downstream downstream;
    private final ResponseSource source;

    private boolean hasHead;
    /** Whether {@link #writable} has returned false, so that the source waits to be resumed. */
    private boolean isPaused;
    /** Whether the exchange is using the source's head and buffer, which must then stay open. */
    private boolean isLending;

    private boolean isClosed;

    SourcedResponse(ProxyWorker worker, Exchange exchange, Downstream downstream, ResponseSource source) {
        this.worker = worker;
        this.exchange = exchange;
        this.downstream = downstream;
        this.source = source;
    }

    void start() {
        source.start(this);
    }

    void downstreamWritable() {
        if (isPaused && !isClosed) {
            isPaused = false;
            source.resume();
        }
    }

    /** Detaches the source from the exchange, and closes it. */
    void close() {
        isClosed = true;
        if (!isLending) {
            source.close();
        }
    }

    @Override
    public void head(ResponseHead head, ByteBuf body, boolean end) {
        if (isClosed) {
            return;
        }
        hasHead = true;
        isLending = true;
        try {
            ResponseHead filtered = exchange.filterResponse(head, body.readableBytes(), end, source.isFromEndpoint());
            if (filtered == null) {
                exchange.replaceResponse();
            } else if (exchange.reusesOutput(source)) {
                exchange.responseHead(filtered, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ false, System.nanoTime());
            } else {
                exchange.responseHead(filtered, body, body.readerIndex(), body.readableBytes(), end, System.nanoTime());
            }
        } finally {
            isLending = false;
            if (isClosed) {
                source.close();
                downstream.flush();
            }
        }
    }

    @Override
    public void data(ByteBuf data) {
        if (isClosed) {
            data.release();
        } else {
            exchange.responseData(data);
        }
    }

    @Override
    public boolean acceptsFiles() {
        return !isClosed && !exchange.transformsResponse() && downstream.acceptsFiles();
    }

    @Override
    public void file(FileRegion region) {
        if (isClosed) {
            region.release();
        } else {
            exchange.responseFile(region);
        }
    }

    @Override
    public void end() {
        if (!isClosed) {
            exchange.responseEnd(/* trailers= */ null, System.nanoTime());
            downstream.flush();
        }
    }

    @Override
    public void fail(String reason) {
        if (isClosed) {
            return;
        }
        if (hasHead) {
            exchange.abort(reason, System.nanoTime());
        } else {
            exchange.reply(LocalResponse.error(500, reason));
        }
    }

    @Override
    public void flush() {
        if (!isClosed) {
            exchange.flushResponse();
        }
    }

    @Override
    public boolean writable() {
        isPaused = isClosed || !downstream.writable();
        return !isPaused;
    }

    @Override
    public int partBytes(int bytes) {
        return worker.buffers().size(bytes);
    }

    @Override
    public ByteBufAllocator allocator() {
        return worker.allocator();
    }

    @Override
    public Executor loop() {
        return worker.loop();
    }
}
