package io.headgate.events.codec;

import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.EventStoreRejection.Reason;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes commands, queries and their responses. The decoders read the remaining bytes of a buffer, do not change its
 * position, and keep no reference to it. Thread-safe.
 *
 * <pre>
 * command, query   format version · tag · record
 * response         0 · result, or 1 · reason · message
 * </pre>
 */
public final class EventStoreCodec {
    private static final int FORMAT = 1;
    private static final int RESULT = 0;
    private static final int REJECTION = 1;

    /** The index is the tag: add to the end. */
    private static final List<Class<?>> COMMAND_TYPES = List.of(
            EventCommand.Configure.class,
            EventCommand.Append.class,
            EventCommand.ReportEnds.class,
            EventCommand.CreateSubscription.class,
            EventCommand.UpdateSubscription.class,
            EventCommand.RemoveSubscription.class,
            EventCommand.RemoveTopic.class,
            EventCommand.Rewind.class,
            EventCommand.RetryDeadLetters.class,
            EventCommand.DiscardDeadLetters.class,
            EventCommand.Join.class,
            EventCommand.Sync.class,
            EventCommand.Leave.class,
            EventCommand.Reclaim.class,
            EventCommand.TrackLog.class,
            EventCommand.RecordLoss.class,
            EventCommand.AcknowledgeLoss.class,
            EventCommand.TrackClock.class,
            EventCommand.BriefSync.class);

    private static final DerivedCodec<Object> COMMANDS = DerivedCodec.oneOf(COMMAND_TYPES);

    /** The index is the tag: add to the end. */
    private static final DerivedCodec<Object> QUERIES = DerivedCodec.oneOf(List.of(
            EventQuery.AwaitActivity.class,
            EventQuery.ReadCatalog.class,
            EventQuery.FindSubscription.class,
            EventQuery.ReadEvents.class,
            EventQuery.FindEvent.class,
            EventQuery.FindOffsets.class,
            EventQuery.ListWaitingKeys.class,
            EventQuery.ReadDue.class,
            EventQuery.ReadKey.class,
            EventQuery.ListDeliveries.class,
            EventQuery.FindDelivery.class,
            EventQuery.ListProgress.class,
            EventQuery.ReadUsage.class,
            EventQuery.ReadLineage.class,
            EventQuery.ListLosses.class,
            EventQuery.ReadBriefUsage.class));

    private record Rejected(Reason reason, String message) {}

    private EventStoreCodec() {}

    /**
     * Encodes a command.
     *
     * @throws EventStoreRejection if it exceeds {@link EventLimits#MAX_COMMAND_BYTES}
     */
    public static byte[] encodeCommand(EventCommand<?> command) {
        byte[] bytes = encode(FORMAT, COMMANDS, command);
        checkSize(bytes.length);
        return bytes;
    }

    /**
     * Decodes a command.
     *
     * @throws EventStoreRejection if the bytes are malformed or too many
     */
    public static EventCommand<?> decodeCommand(ByteBuffer bytes) {
        return (EventCommand<?>) decodeRequest(COMMANDS, bytes);
    }

    /** Returns whether an encoded command is {@link EventCommand.SinceFormat3}. It reads only the tag. */
    public static boolean needsFormat3(ByteBuffer command) {
        try {
            var input = new ValueInput(command);
            input.number("format version", FORMAT, FORMAT);
            Class<?> type = COMMAND_TYPES.get(input.number("tag", 0, COMMAND_TYPES.size() - 1));
            return EventCommand.SinceFormat3.class.isAssignableFrom(type);
        } catch (IllegalArgumentException _) {
            // Every release rejects it alike.
            return false;
        }
    }

    public static byte[] encodeQuery(EventQuery<?> query) {
        return encode(FORMAT, QUERIES, query);
    }

    /**
     * Decodes a query.
     *
     * @throws EventStoreRejection if the bytes are malformed or too many
     */
    public static EventQuery<?> decodeQuery(ByteBuffer bytes) {
        return (EventQuery<?>) decodeRequest(QUERIES, bytes);
    }

    /** Encodes the response to a command that was applied. */
    public static <R> byte[] encodeResult(EventCommand<R> command, R result) {
        return encode(RESULT, resultCodec(command), result);
    }

    /** Encodes the response to a query that was run. */
    public static <R> byte[] encodeResult(EventQuery<R> query, R result) {
        return encode(RESULT, resultCodec(query), result);
    }

    /** Encodes the response to a command or a query that was rejected. */
    public static byte[] encodeRejection(EventStoreRejection rejection) {
        var rejected = new Rejected(rejection.reason(), String.valueOf(rejection.getMessage()));
        return encode(REJECTION, DerivedCodec.of(Rejected.class), rejected);
    }

    /**
     * Decodes the response to a command.
     *
     * @throws EventStoreRejection if the response is one
     * @throws IllegalArgumentException if the bytes are malformed; the command may have had an effect
     */
    public static <R> R decodeResult(EventCommand<R> command, ByteBuffer response) {
        return decodeResponse(EventStoreCodec.<R>resultCodec(command), response);
    }

    /**
     * Decodes the response to a query.
     *
     * @throws EventStoreRejection if the response is one
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static <R> R decodeResult(EventQuery<R> query, ByteBuffer response) {
        return decodeResponse(EventStoreCodec.<R>resultCodec(query), response);
    }

    private static <T> byte[] encode(int header, DerivedCodec<T> codec, T value) {
        var output = new ValueOutput();
        output.number(header);
        codec.write(output, value);
        return output.toArray();
    }

    private static Object decodeRequest(DerivedCodec<Object> codec, ByteBuffer bytes) {
        checkSize(bytes.remaining());
        try {
            var input = new ValueInput(bytes);
            input.number("format version", FORMAT, FORMAT);
            Object request = codec.read(input);
            input.end();
            return request;
        } catch (IllegalArgumentException e) {
            throw new EventStoreRejection(Reason.INVALID, "malformed request: " + e.getMessage());
        }
    }

    private static <R> R decodeResponse(DerivedCodec<R> codec, ByteBuffer bytes) {
        var input = new ValueInput(bytes);
        if (input.number("kind of response", RESULT, REJECTION) == REJECTION) {
            Rejected rejected = DerivedCodec.of(Rejected.class).read(input);
            input.end();
            throw new EventStoreRejection(rejected.reason(), rejected.message());
        }
        R result = codec.read(input);
        input.end();
        return result;
    }

    /** Returns the codec of the type argument with which a request implements its interface. */
    private static <R> DerivedCodec<R> resultCodec(Object request) {
        var implemented = (ParameterizedType) request.getClass().getGenericInterfaces()[0];
        return DerivedCodec.ofType(implemented.getActualTypeArguments()[0]);
    }

    private static void checkSize(int bytes) {
        if (bytes > EventLimits.MAX_COMMAND_BYTES) {
            throw new EventStoreRejection(
                    Reason.INVALID,
                    "request: " + bytes + " bytes (expected: at most " + EventLimits.MAX_COMMAND_BYTES + ")");
        }
    }
}
