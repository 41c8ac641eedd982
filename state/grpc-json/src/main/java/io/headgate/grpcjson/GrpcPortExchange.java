package io.headgate.grpcjson;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.concurrent.EventExecutor;
import java.nio.channels.ClosedChannelException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One plain HTTP request on a gRPC port and its response, independent of the HTTP version. Confined to its connection's
 * event loop, except for {@link #loop}.
 *
 * <p>It is answered once: whole by {@link #answer} or {@link #refuse}, or piece by piece by {@link #start},
 * {@link #send} and {@link #end}. What is said to a client that has gone, or has its answer, goes nowhere.
 */
public abstract class GrpcPortExchange {
    /** RFC 9110, section 5.6.7. */
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);

    private final ChannelHandlerContext ctx;
    private final HttpRequest head;

    /** What came of the body so far; null unless somebody reads it. */
    private @Nullable ByteBuf body;

    private int maxBodyBytes;
    private Consumer<ByteBuf> reader = _ -> {};
    private Runnable whenOver = () -> {};
    private boolean isRequestWhole;
    private boolean isAnswered;
    private boolean isOver;

    GrpcPortExchange(ChannelHandlerContext ctx, HttpRequest head) {
        this.ctx = ctx;
        this.head = head;
    }

    /** The request without its body. */
    public final HttpRequest head() {
        return head;
    }

    /** Where all of this happens. Any thread may ask. */
    public final EventExecutor loop() {
        return ctx.executor();
    }

    final ByteBufAllocator alloc() {
        return ctx.alloc();
    }

    final ChannelHandlerContext ctx() {
        return ctx;
    }

    /**
     * Reads the body, instead of letting it go by. A longer one is refused as soon as that is known, and the reader is
     * not called.
     *
     * @param whenWhole gets the body, which is its own only during the call
     */
    public final void read(int maxBytes, Consumer<ByteBuf> whenWhole) {
        if (HttpUtil.getContentLength(head, 0L) > maxBytes) {
            refuseBody(maxBytes);
            return;
        }
        if (HttpUtil.is100ContinueExpected(head)) {
            writeContinue();
        }
        maxBodyBytes = maxBytes;
        reader = whenWhole;
        body = ctx.alloc().buffer();
    }

    private void refuseBody(int maxBytes) {
        refuse(
                HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                Status.RESOURCE_EXHAUSTED.withDescription(
                        "headgate: the request is too long (expected: at most " + maxBytes + " bytes)"));
    }

    /** More of the body. It stays the caller's. */
    final void receive(ByteBuf piece) {
        if (body == null) {
            return;
        }
        if (body.readableBytes() + piece.readableBytes() > maxBodyBytes) {
            forgetBody();
            refuseBody(maxBodyBytes);
            return;
        }
        body.writeBytes(piece);
    }

    /** The request has ended. */
    final void receiveEnd() {
        isRequestWhole = true;
        ByteBuf whole = body;
        body = null;
        if (whole != null) {
            try {
                reader.accept(whole);
            } finally {
                whole.release();
            }
        }
    }

    private void forgetBody() {
        if (body != null) {
            body.release();
            body = null;
        }
    }

    final boolean isRequestWhole() {
        return isRequestWhole;
    }

    final boolean isOver() {
        return isOver;
    }

    /** Calls once, when the last byte of the answer has left, or the client has gone before. */
    public final void whenOver(Runnable call) {
        whenOver = call;
    }

    /** The answer has left, or will never do. */
    final void over() {
        if (!isOver) {
            isOver = true;
            forgetBody();
            whenOver.run();
            settle();
        }
    }

    /** Called once, when it is over. */
    abstract void settle();

    /** Answers with JSON, which it takes over. */
    public final void answer(HttpResponseStatus status, ByteBuf json) {
        answer(status, json, new DefaultHttpHeaders());
    }

    /** Responds with JSON and a {@code Date} header, from which a client can read this machine's clock. */
    public final void answerWithDate(HttpResponseStatus status, ByteBuf json) {
        answer(status, json, new DefaultHttpHeaders().set(HttpHeaderNames.DATE, Date.from(Instant.now())));
    }

    /** Responds with a body of another type than JSON, and takes ownership of it. */
    public final void answer(HttpResponseStatus status, String contentType, ByteBuf content) {
        answer(status, content, new DefaultHttpHeaders().set(HttpHeaderNames.CONTENT_TYPE, contentType));
    }

    private void answer(HttpResponseStatus status, ByteBuf content, HttpHeaders headers) {
        if (isAnswered || isOver) {
            content.release();
            return;
        }
        begin(status, headers.set(HttpHeaderNames.CONTENT_LENGTH, content.readableBytes()));
        if (head().method().equals(HttpMethod.HEAD)) {
            content.skipBytes(content.readableBytes());
        }
        write(content, /* isLast= */ true).addListener(_ -> over());
    }

    /** Answers with an error, as grpc-gateway writes it. */
    public final void refuse(Status status) {
        refuse(GrpcJsonErrors.httpStatus(status.getCode()), status);
    }

    /** Answers with an error, where HTTP has a status of its own for it. */
    public final void refuse(HttpResponseStatus http, Status status) {
        answer(http, GrpcJsonErrors.body(ctx.alloc(), status));
    }

    /** Responds with 405 and the methods that the path allows. */
    public final void refuseMethod(List<HttpMethod> allowed) {
        String allow = allowed.stream().map(HttpMethod::name).collect(Collectors.joining(", "));
        answer(
                HttpResponseStatus.METHOD_NOT_ALLOWED,
                GrpcJsonErrors.body(
                        ctx.alloc(),
                        Status.UNIMPLEMENTED.withDescription(HttpResponseStatus.METHOD_NOT_ALLOWED.reasonPhrase())),
                new DefaultHttpHeaders().set(HttpHeaderNames.ALLOW, allow));
    }

    /** Begins an answer of unknown length. */
    final void start(HttpResponseStatus status) {
        if (!isAnswered && !isOver) {
            begin(status, new DefaultHttpHeaders());
        }
    }

    /**
     * Sends a piece of such an answer, which it takes over.
     *
     * @return ends when the piece has left for the client
     */
    final ChannelFuture send(ByteBuf piece) {
        if (isOver) {
            piece.release();
            return ctx.newFailedFuture(new ClosedChannelException());
        }
        return write(piece, /* isLast= */ false);
    }

    /** Ends such an answer. */
    final void end() {
        if (!isOver) {
            write(Unpooled.EMPTY_BUFFER, /* isLast= */ true).addListener(_ -> over());
        }
    }

    private void begin(HttpResponseStatus status, HttpHeaders headers) {
        isAnswered = true;
        if (!headers.contains(HttpHeaderNames.CONTENT_TYPE)) {
            headers.set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
        }
        headers.set(HttpHeaderNames.DATE, DATE.format(ZonedDateTime.now(ZoneOffset.UTC)));
        writeHead(status, headers);
    }

    /** Ends a response that has begun, so that the client sees that it is incomplete. */
    abstract void abort();

    /** Tells a client that waits for it to go on with its body. */
    abstract void writeContinue();

    /** @param headers with a length if it is known */
    abstract void writeHead(HttpResponseStatus status, HttpHeaders headers);

    /** Writes a piece of the answer's body, one for each call, and sends it. */
    abstract ChannelFuture write(ByteBuf piece, boolean isLast);
}
