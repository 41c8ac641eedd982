package io.headgate.events.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.store.Unavailable;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * A request to the event store of another process, and the encoding of its reply. Immutable.
 *
 * <pre>
 * request  0 · a command     1 · a query
 * reply    0 · a response    1 · reason 1 · message of a definite {@link Unavailable}    2 · of an indefinite one
 * </pre>
 *
 * {@link EventStoreCodec} encodes commands, queries and responses.
 *
 * @param <R> the result
 */
@SuppressWarnings("EnumOrdinal") // the order of the reasons is fixed, as their documentation states
public final class EventCall<R> {
    /** The size of a request. */
    public static final int MAX_REQUEST_BYTES = 1 + EventLimits.MAX_COMMAND_BYTES;

    private static final byte COMMAND = 0;
    private static final byte QUERY = 1;

    private static final byte RESPONSE = 0;
    private static final byte NOT_APPLIED = 1;
    private static final byte UNKNOWN = 2;

    private final byte[] request;
    private final Function<ByteBuffer, R> decoder;

    private EventCall(byte kind, byte[] body, Function<ByteBuffer, R> decoder) {
        request = tagged(kind, body);
        this.decoder = decoder;
    }

    /** Encodes a command, or throws {@link EventStoreRejection} if it is too large. */
    public static <R> EventCall<R> of(EventCommand<R> command) {
        return new EventCall<>(
                COMMAND,
                EventStoreCodec.encodeCommand(command),
                result -> EventStoreCodec.decodeResult(command, result));
    }

    public static <R> EventCall<R> of(EventQuery<R> query) {
        return new EventCall<>(
                QUERY, EventStoreCodec.encodeQuery(query), result -> EventStoreCodec.decodeResult(query, result));
    }

    public ByteBuffer request() {
        return ByteBuffer.wrap(request).asReadOnlyBuffer();
    }

    /** Returns whether the request has no effect, so that it may be repeated after any failure. */
    public boolean isQuery() {
        return isQuery(request());
    }

    public static boolean isQuery(ByteBuffer request) {
        return request.hasRemaining() && request.get(request.position()) == QUERY;
    }

    /** Returns the result in a reply, or throws its {@link EventStoreRejection} or {@link Unavailable}. */
    public R result(ByteBuffer reply) {
        byte kind = reply.get();
        if (kind == RESPONSE) {
            return decoder.apply(reply);
        }
        int reason = reply.get();
        String message = UTF_8.decode(reply).toString();
        throw Unavailable.answer(Unavailable.Reason.values()[reason], kind == NOT_APPLIED, message);
    }

    /** Executes an untrusted request, and completes with its reply. Never fails. */
    public static CompletableFuture<byte[]> serve(EventStore store, ByteBuffer request) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(bytes -> switch (bytes.hasRemaining() ? bytes.get() : -1) {
                    case COMMAND -> submit(store, EventStoreCodec.decodeCommand(bytes));
                    case QUERY -> query(store, EventStoreCodec.decodeQuery(bytes));
                    default ->
                        throw new EventStoreRejection(
                                EventStoreRejection.Reason.INVALID, "the request is neither a command nor a query");
                })
                .handle((result, failure) -> failure == null ? tagged(RESPONSE, result) : failure(failure));
    }

    private static <R> CompletableFuture<byte[]> submit(EventStore store, EventCommand<R> command) {
        return store.submit(command).thenApply(result -> EventStoreCodec.encodeResult(command, result));
    }

    private static <R> CompletableFuture<byte[]> query(EventStore store, EventQuery<R> query) {
        return store.query(query).thenApply(result -> EventStoreCodec.encodeResult(query, result));
    }

    /** Returns the reply that reports a failure. */
    public static byte[] failure(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> failure(wrapped.getCause());
            case EventStoreRejection rejection -> tagged(RESPONSE, EventStoreCodec.encodeRejection(rejection));
            case Unavailable unavailable ->
                tagged(
                        unavailable.definite() ? NOT_APPLIED : UNKNOWN,
                        tagged(
                                (byte) unavailable.reason().ordinal(),
                                String.valueOf(unavailable.getMessage()).getBytes(UTF_8)));
            default ->
                failure(Unavailable.answer(
                        Unavailable.Reason.STOPPED, /* definite= */ false, "internal error: " + failure));
        };
    }

    private static byte[] tagged(byte tag, byte[] body) {
        return ByteBuffer.allocate(1 + body.length).put(tag).put(body).array();
    }
}
