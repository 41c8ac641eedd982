package io.headgate.grpcjson;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves one HTTP/1 connection on a gRPC port. It handles requests one at a time, each after the previous response has
 * been sent. Confined to its event loop.
 *
 * <p>While a request is answered one more read of the socket is taken and kept, so that a client that goes away is
 * noticed.
 */
public final class GrpcPortHttp1Handler extends ChannelInboundHandlerAdapter {
    private static final Status NO_REQUEST = Status.INVALID_ARGUMENT.withDescription(
            "headgate: invalid HTTP/1.1 request (expected: a request line of at most " + GrpcJsonLimits.LINE_BYTES
                    + " bytes and headers of at most " + GrpcJsonLimits.HEAD_BYTES + ")");

    private final GrpcPortHttpService service;

    /** What has been read and not been looked at: no more than one read brings. */
    private final Queue<HttpObject> came = new ArrayDeque<>();

    private @Nullable Http1Exchange current;
    private boolean isTaking;

    /** Whether the connection ends with the current answer, or now if there is none. */
    private boolean isLast;

    /** Whether it only waits for the client to have read why it is sent away. */
    private boolean isParting;

    private @Nullable Future<?> deadline;

    private GrpcPortHttp1Handler(GrpcPortHttpService service) {
        this.service = service;
    }

    /** Has what comes to this place of a pipeline read as HTTP/1. Nothing passes to handlers behind it. */
    public static void addAfter(ChannelHandlerContext place, GrpcPortHttpService service) {
        place.pipeline().addAfter(place.name(), /* name= */ null, new GrpcPortHttp1Handler(service));
        place.pipeline()
                .addAfter(
                        place.name(),
                        /* name= */ null,
                        new HttpServerCodec(new HttpDecoderConfig()
                                .setMaxInitialLineLength(GrpcJsonLimits.LINE_BYTES)
                                .setMaxHeaderSize(GrpcJsonLimits.HEAD_BYTES)));
    }

    /** Ends a connection with the answer that is under way, if it is one of HTTP/1. Any thread. */
    public static void dismiss(Channel connection) {
        GrpcPortHttp1Handler http = connection.pipeline().get(GrpcPortHttp1Handler.class);
        ChannelHandlerContext ctx = connection.pipeline().context(GrpcPortHttp1Handler.class);
        if (http != null && ctx != null) {
            ctx.executor().execute(() -> {
                http.isLast = true;
                if (http.current == null) {
                    ctx.close();
                }
            });
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        await(ctx, GrpcJsonLimits.SILENCE);
    }

    /** Closes the connection unless something happens in this time. */
    private void await(ChannelHandlerContext ctx, Duration time) {
        stopWaiting();
        deadline = ctx.executor().schedule(() -> ctx.close(), time.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void stopWaiting() {
        if (deadline != null) {
            deadline.cancel(/* mayInterruptIfRunning= */ false);
            deadline = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isParting) {
            ReferenceCountUtil.release(message);
            return;
        }
        came.add((HttpObject) message);
        take(ctx);
    }

    private void take(ChannelHandlerContext ctx) {
        if (isTaking) {
            return; // an answer that left at once: the loop below goes on
        }
        isTaking = true;
        while (!came.isEmpty() && (current == null || !current.isRequestWhole())) {
            HttpObject next = came.remove();
            try {
                take(ctx, next);
            } finally {
                ReferenceCountUtil.release(next);
            }
        }
        isTaking = false;
        ctx.channel().config().setAutoRead(came.isEmpty());
    }

    private void take(ChannelHandlerContext ctx, HttpObject next) {
        await(ctx, GrpcJsonLimits.SILENCE);
        if (next instanceof HttpRequest head) {
            current = new Http1Exchange(ctx, head, this::settle);
            if (next.decoderResult().isSuccess()) {
                service.begin(current);
            }
        }
        if (current == null) {
            return;
        }
        if (next.decoderResult().isFailure()) {
            current.breakOff();
            current.refuse(NO_REQUEST);
            return;
        }
        if (next instanceof HttpContent content) {
            current.receive(content.content());
        }
        if (next instanceof LastHttpContent) {
            stopWaiting();
            current.receiveEnd();
            settle(ctx);
        }
    }

    /** Looks whether the current request is done with. */
    private void settle(ChannelHandlerContext ctx) {
        if (isParting || current == null || !current.isOver()) {
            return;
        }
        if (isLast || !current.keepsConnection()) {
            part(ctx);
        } else if (current.isRequestWhole()) {
            current = null;
            await(ctx, GrpcJsonLimits.IDLE);
            take(ctx);
        }
    }

    /** Who is still sending would lose the answer if the connection were closed at once. */
    private void part(ChannelHandlerContext ctx) {
        boolean isDone = current == null || !current.mayBeSending();
        isParting = true;
        forgetWhatCame();
        if (isDone) {
            ctx.close();
        } else {
            ctx.channel().config().setAutoRead(true);
            await(ctx, GrpcJsonLimits.PARTING);
        }
    }

    private void forgetWhatCame() {
        for (HttpObject each = came.poll(); each != null; each = came.poll()) {
            ReferenceCountUtil.release(each);
        }
    }

    /** Who is behind would ask for more to be read. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {}

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {}

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        end();
    }

    private void end() {
        stopWaiting();
        isParting = true;
        forgetWhatCame();
        if (current != null) {
            current.over();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failed) {
        ctx.close();
    }
}
