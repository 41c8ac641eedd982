package io.headgate.etcd;

import io.headgate.grpcjson.GrpcPortHttp1Handler;
import io.headgate.grpcjson.GrpcPortHttp2Handler;
import io.headgate.grpcjson.GrpcPortHttpService;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects from a connection's first bytes whether it belongs to gRPC: HTTP/2 always starts with {@code PRI * HTTP/2.0},
 * and no HTTP/1 request does. Confined to the connection's event loop.
 *
 * <p>gRPC speaks first, so what it writes is held back until then. For HTTP/2 it is let go and this handler leaves, so
 * that a call costs what it costs without it; requests there that are not gRPC's are taken out by {@link
 * GrpcPortHttp2Handler}. For anything else gRPC is told that the connection has ended, and what it still says goes
 * nowhere.
 *
 * <pre>
 * waiting     socket - [TLS] - first bytes - gRPC
 * HTTP/2      socket - [TLS] - gRPC
 * HTTP/1      socket - [TLS] - HTTP/1 - unheard - gRPC
 * </pre>
 */
final class GrpcProtocolDetector extends ChannelDuplexHandler {
    private static final byte[] HTTP_2 = "PRI ".getBytes(StandardCharsets.US_ASCII);

    private record Held(Object message, ChannelPromise promise) {}

    private final GrpcPortHttpService http;

    /** What gRPC wants to say. It is a few dozen bytes: before it hears something it has nothing more. */
    private final Queue<Held> held = new ArrayDeque<>();

    /** What came so far, fewer bytes than decide; null if nothing did. */
    private @Nullable ByteBuf came;

    private @Nullable Future<?> deadline;

    GrpcProtocolDetector(GrpcPortHttpService http) {
        this.http = http;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        if (ctx.channel().isActive()) {
            beginToWait(ctx);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        beginToWait(ctx);
        ctx.fireChannelActive();
    }

    private void beginToWait(ChannelHandlerContext ctx) {
        if (deadline == null) {
            deadline = closeAfter(ctx, EtcdLimits.FIRST_BYTES.toNanos());
        }
    }

    private static Future<?> closeAfter(ChannelHandlerContext ctx, long nanos) {
        return ctx.executor().schedule(() -> end(ctx.channel()), nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Closes a connection that is not, or not yet, gRPC's. It is done from the socket's side: gRPC, asked to close one,
     * first says so and waits for an answer, and what it says is held back here.
     */
    static void end(Channel connection) {
        ChannelHandlerContext first = connection.pipeline().firstContext();
        if (first != null) { // otherwise it is closed
            first.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = joined(ctx, (ByteBuf) message);
        int length = Math.min(bytes.readableBytes(), HTTP_2.length);
        for (int i = 0; i < length; i++) {
            if (bytes.getByte(bytes.readerIndex() + i) != HTTP_2[i]) {
                readAsHttp1(ctx);
                return;
            }
        }
        if (length == HTTP_2.length) {
            letThrough(ctx);
        }
    }

    /** Keeps all that came in {@link #came}, and gives it. */
    private ByteBuf joined(ChannelHandlerContext ctx, ByteBuf more) {
        if (came == null) {
            came = more;
            return more;
        }
        ByteBuf all = ctx.alloc()
                .buffer(came.readableBytes() + more.readableBytes())
                .writeBytes(came)
                .writeBytes(more);
        came.release();
        more.release();
        came = all;
        return all;
    }

    private void letThrough(ChannelHandlerContext ctx) {
        Http2ConnectionHandler grpc = ctx.pipeline().get(Http2ConnectionHandler.class);
        if (grpc != null) {
            GrpcPortHttp2Handler.addTo(grpc, http);
        }
        for (Held each = held.poll(); each != null; each = held.poll()) {
            ctx.write(each.message, each.promise);
        }
        ctx.flush();
        pass(ctx);
    }

    private void readAsHttp1(ChannelHandlerContext ctx) {
        var unheard = new Unheard();
        ctx.pipeline().addAfter(ctx.name(), /* name= */ null, unheard);
        GrpcPortHttp1Handler.addAfter(ctx, http);
        for (Held each = held.poll(); each != null; each = held.poll()) {
            ReferenceCountUtil.release(each.message);
            each.promise.trySuccess();
        }
        // It stops its clocks: after some time it would ask whether the client is there, and miss the answer.
        ctx.pipeline().context(unheard).fireChannelInactive();
        pass(ctx);
    }

    /** Leaves, and gives what came to who is next. */
    private void pass(ChannelHandlerContext ctx) {
        ByteBuf bytes = came;
        came = null;
        ctx.pipeline().remove(this);
        if (bytes != null) {
            ctx.fireChannelRead(bytes);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        held.add(new Held(message, promise));
    }

    /** Later. */
    @Override
    public void flush(ChannelHandlerContext ctx) {}

    /** TLS that failed, or a connection that broke: it has asked for nothing yet. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failed) {
        end(ctx.channel());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (deadline != null) {
            deadline.cancel(/* mayInterruptIfRunning= */ false);
        }
        if (came != null) {
            came.release();
            came = null;
        }
        for (Held each = held.poll(); each != null; each = held.poll()) {
            ReferenceCountUtil.release(each.message);
            each.promise.tryFailure(new ClosedChannelException());
        }
    }

    /** Takes what gRPC says, as if it had been sent, and lets it close nothing: the connection is no longer its own. */
    private static final class Unheard extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        }

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            ctx.channel().closeFuture().addListener(_ -> promise.trySuccess());
        }
    }
}
