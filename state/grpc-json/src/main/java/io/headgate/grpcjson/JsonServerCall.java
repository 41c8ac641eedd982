package io.headgate.grpcjson;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Presents a JSON-over-HTTP request to a gRPC handler as an ordinary server call. The handler may respond on any
 * thread; everything else is confined to the connection's event loop.
 */
final class JsonServerCall<Q, R> extends ServerCall<Q, R> implements StreamedResponse {
    private static final Logger LOG = LoggerFactory.getLogger(JsonServerCall.class);

    private final MethodDescriptor<Q, R> method;
    private final boolean isOfManyAnswers;
    private final GrpcPortExchange exchange;

    /** Those that the handler has not been given yet. */
    private final Queue<Q> requests;

    private final boolean endsWithRequests;
    private @Nullable Listener<Q> listener;

    /** How many more requests the handler has asked for. */
    private int wanted;

    private boolean isDelivering;
    private boolean isHalfClosed;

    /** Whether the first piece of a {@link StreamedResponse} has been written. */
    private boolean isStreamed;

    /** The one answer of a method that has one, until the handler says that all is well. */
    private @Nullable ByteBuf answer;

    /** Bytes of a stream's answers that have not left. */
    private final AtomicLong waitingBytes = new AtomicLong();

    /** The handler has said its last word. */
    private volatile boolean isClosed;

    /** The client has gone before. */
    private volatile boolean isCancelled;

    /** @param endsWithRequests whether the handler is told that there are no more requests */
    JsonServerCall(
            MethodDescriptor<Q, R> method, GrpcPortExchange exchange, Queue<Q> requests, boolean endsWithRequests) {
        this.method = method;
        isOfManyAnswers = switch (method.getType()) {
            case SERVER_STREAMING, BIDI_STREAMING -> true;
            case UNARY, CLIENT_STREAMING, UNKNOWN -> false;
        };
        this.exchange = exchange;
        this.requests = requests;
        this.endsWithRequests = endsWithRequests;
    }

    void start(ServerCallHandler<Q, R> handler, Metadata metadata) {
        exchange.whenOver(this::over);
        guard(() -> {
            listener = handler.startCall(this, metadata);
            deliver();
        });
    }

    /** A handler that fails is a wrong program, of which its client alone should notice anything. */
    private void guard(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException failed) {
            LOG.error("{} failed", method.getFullMethodName(), failed);
            close(Status.INTERNAL.withDescription("headgate: internal error: " + failed), new Metadata());
        }
    }

    @Override
    public void request(int more) {
        if (exchange.loop().inEventLoop()) {
            wanted += more;
            guard(this::deliver);
        } else {
            exchange.loop().execute(() -> request(more));
        }
    }

    private void deliver() {
        if (listener == null || isDelivering) {
            return; // whoever delivers goes on
        }
        isDelivering = true;
        while (wanted > 0 && !requests.isEmpty() && !isClosed && !isCancelled) {
            wanted--;
            listener.onMessage(requests.remove());
        }
        if (requests.isEmpty() && endsWithRequests && !isHalfClosed && !isClosed && !isCancelled) {
            isHalfClosed = true;
            listener.onHalfClose();
        }
        isDelivering = false;
    }

    /** The answer has left, or the client has gone. */
    private void over() {
        isCancelled = !isClosed;
        if (answer != null) {
            answer.release();
            answer = null;
        }
        if (listener != null) {
            guard(isCancelled ? listener::onCancel : listener::onComplete);
        }
    }

    /** They go with the answer, and say nothing that JSON has a place for. */
    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {
        ByteBuf json;
        try {
            json = toJson((Message) message);
        } catch (OutOfMemoryError tooLarge) { // outside the heap, which Netty counts
            LOG.warn("{}: out of memory for a response", method.getFullMethodName(), tooLarge);
            close(
                    Status.RESOURCE_EXHAUSTED.withDescription("headgate: out of memory for the response"),
                    new Metadata());
            return;
        }
        if (isOfManyAnswers) {
            json.writeByte('\n');
            waitingBytes.addAndGet(json.readableBytes());
        }
        exchange.loop().execute(() -> {
            if (isOfManyAnswers) {
                sendOneOfMany(json);
            } else if (exchange.isOver() || answer != null) {
                json.release();
            } else {
                answer = json;
            }
        });
    }

    private ByteBuf toJson(Message message) {
        return JsonBuffers.write(exchange.alloc(), text -> {
            if (isOfManyAnswers) {
                text.writeStartObject();
                text.writeName("result");
            }
            ProtobufJsonWriter.write(text, message);
            if (isOfManyAnswers) {
                text.writeEndObject();
            }
        });
    }

    private void sendOneOfMany(ByteBuf json) {
        int bytes = json.readableBytes();
        exchange.start(HttpResponseStatus.OK);
        exchange.send(json).addListener(_ -> {
            long before = waitingBytes.getAndAdd(-bytes);
            boolean isReadyAgain =
                    before >= GrpcJsonLimits.WAITING_BYTES && before - bytes < GrpcJsonLimits.WAITING_BYTES;
            if (isReadyAgain && listener != null && !isClosed && !isCancelled) {
                guard(listener::onReady);
            }
        });
    }

    @Override
    public MessagePieces encode(StreamedMessage message) {
        return MessagePieces.json(exchange.alloc(), message);
    }

    @Override
    public ChannelFuture write(ByteBuf piece) {
        isStreamed = true;
        exchange.start(HttpResponseStatus.OK);
        return exchange.send(piece);
    }

    @Override
    public boolean isReady() {
        return !isClosed && !isCancelled && waitingBytes.get() < GrpcJsonLimits.WAITING_BYTES;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!isClosed) {
            isClosed = true;
            exchange.loop().execute(() -> {
                if (isOfManyAnswers) {
                    end(status);
                } else if (isStreamed && status.isOk()) {
                    exchange.end();
                } else if (isStreamed) {
                    exchange.abort();
                } else {
                    answer(status);
                }
            });
        }
    }

    private void answer(Status status) {
        ByteBuf whole = answer;
        answer = null;
        if (status.isOk() && whole != null) {
            exchange.answer(HttpResponseStatus.OK, whole);
            return;
        }
        if (whole != null) {
            whole.release();
        }
        exchange.refuse(status.isOk() ? Status.INTERNAL.withDescription("headgate: no response") : status);
    }

    private void end(Status status) {
        exchange.start(status.isOk() ? HttpResponseStatus.OK : GrpcJsonErrors.httpStatus(status.getCode()));
        if (!status.isOk()) {
            ByteBuf last = JsonBuffers.write(exchange.alloc(), json -> GrpcJsonErrors.writeLast(json, status));
            exchange.send(last.writeByte('\n'));
        }
        exchange.end();
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    /** As gRPC's calls have it. */
    @Override
    public Attributes getAttributes() {
        return Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, exchange.ctx().channel().remoteAddress())
                .set(KEY, this)
                .build();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }
}
