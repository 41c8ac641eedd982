package io.headgate.pgwire;

import io.headgate.pgwire.PgClientMessage.Malformed;
import io.headgate.pgwire.PgClientMessage.Target;
import io.headgate.sql.error.SqlState;
import java.io.Serial;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a PostgreSQL client's bytes, fed in chunks of any size, into messages. Confined to one connection.
 *
 * <p>After PostgreSQL's documentation, "Message Formats": each message is its type in one byte, its length in four, and
 * a body; the first ones have no type. A body that is invalid or too long fails only that message, because its
 * end is known.
 */
final class PgMessageReader {
    /** PostgreSQL's own limit on the first message. */
    static final int MAX_STARTUP_BYTES = 10_000;

    /** The limit before authentication: no name or token is longer. */
    static final int MAX_UNAUTHENTICATED_BYTES = 4 << 10;

    /** The limit after authentication: more than one commit of the store can hold. */
    static final int MAX_MESSAGE_BYTES = 8 << 20;

    private static final int SSL_REQUEST = 1234 << 16 | 5679;
    private static final int GSS_REQUEST = 1234 << 16 | 5680;
    private static final int CANCEL = 1234 << 16 | 5678;

    private static final int LENGTH_BYTES = 4;
    private static final String TYPES = "QPBDECHSXdcfp";

    /** The initial size of the buffer, to which a large one shrinks when it is empty. */
    private static final int INITIAL_BYTES = 1 << 10;

    private static final int MAX_KEPT_BYTES = 32 << 10;

    private byte[] bytes = new byte[INITIAL_BYTES];
    private int from;
    private int to;

    /** Whether the startup message has arrived, after which messages have a type. */
    private boolean hasBegun;

    private int maxBytes = MAX_UNAUTHENTICATED_BYTES;

    /** The remaining bytes of a message that is too long. {@link #skipped} is returned after them. */
    private int toSkip;

    private @Nullable Malformed skipped;

    /** Allows long messages, because the client is authenticated. */
    void trust() {
        maxBytes = MAX_MESSAGE_BYTES;
    }

    /** Returns whether all received bytes were returned as messages. */
    boolean isEmpty() {
        return from == to && toSkip == 0;
    }

    /** Takes the next piece. Copies it, unless it belongs to a message that is too long. */
    void feed(byte[] piece, int offset, int length) {
        int skip = Math.min(toSkip, length);
        toSkip -= skip;
        int rest = length - skip;
        if (rest == 0) {
            return;
        }
        if (to + rest > bytes.length) {
            int kept = to - from;
            byte[] room = kept + rest <= bytes.length ? bytes : new byte[Math.max(2 * bytes.length, kept + rest)];
            System.arraycopy(bytes, from, room, 0, kept);
            bytes = room;
            from = 0;
            to = kept;
        }
        System.arraycopy(piece, offset + skip, bytes, to, rest);
        to += rest;
    }

    /** Returns the next message; null until it has arrived completely. */
    @Nullable
    PgClientMessage next() throws PgProtocolViolation {
        if (skipped != null) {
            if (toSkip > 0) {
                return null;
            }
            Malformed end = skipped;
            skipped = null;
            return end;
        }
        return hasBegun ? message() : startupMessage();
    }

    private @Nullable PgClientMessage startupMessage() throws PgProtocolViolation {
        if (to - from < LENGTH_BYTES) {
            return null;
        }
        int length = number(from);
        if (length < 2 * LENGTH_BYTES || length > MAX_STARTUP_BYTES) {
            throw new PgProtocolViolation("invalid length of the startup packet: " + length + " (expected: 8.."
                    + MAX_STARTUP_BYTES + " bytes). Is this a PostgreSQL client?");
        }
        if (to - from < length) {
            return null;
        }
        ByteBuffer body = take(LENGTH_BYTES, length - LENGTH_BYTES);
        try {
            int code = body.getInt();
            PgClientMessage message = switch (code) {
                case SSL_REQUEST -> new PgClientMessage.SslRequest();
                case GSS_REQUEST -> new PgClientMessage.GssRequest();
                case CANCEL -> new PgClientMessage.Cancel(new CancelKey(body.getInt(), body.getInt()));
                default -> {
                    hasBegun = true;
                    yield new PgClientMessage.StartUp(code >>> 16, code & 0xffff, settings(body));
                }
            };
            checkEnd(body);
            return message;
        } catch (BufferUnderflowException | InvalidBody e) {
            throw new PgProtocolViolation("invalid startup packet: " + reason(e));
        }
    }

    private @Nullable PgClientMessage message() throws PgProtocolViolation {
        int head = 1 + LENGTH_BYTES;
        if (to - from < head) {
            return null;
        }
        char type = (char) (bytes[from] & 0xff);
        int length = number(from + 1) - LENGTH_BYTES;
        if (TYPES.indexOf(type) < 0 || length < 0) {
            throw new PgProtocolViolation("invalid message of type 0x" + Integer.toHexString(type) + " and length "
                    + (length + LENGTH_BYTES) + " (expected: PostgreSQL's protocol, version 3)");
        }
        if (length > maxBytes) {
            from += head;
            int there = Math.min(length, to - from);
            from += there;
            toSkip = length - there;
            skipped = new Malformed(
                    type,
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the message is too large: " + length + " bytes (expected: at most " + maxBytes + ")");
            return next();
        }
        if (to - from < head + length) {
            return null;
        }
        ByteBuffer body = take(head, length);
        try {
            PgClientMessage message = message(type, body);
            checkEnd(body);
            return message;
        } catch (BufferUnderflowException | InvalidBody e) {
            return new Malformed(
                    type,
                    e instanceof InvalidBody invalid ? invalid.state : SqlState.PROTOCOL_VIOLATION,
                    "a message of type " + type + " cannot be read: " + reason(e));
        }
    }

    private static PgClientMessage message(char type, ByteBuffer body) throws InvalidBody {
        return switch (type) {
            case 'Q' -> new PgClientMessage.Query(text(body));
            case 'P' -> new PgClientMessage.Parse(text(body), text(body), numbers(body));
            case 'B' -> new PgClientMessage.Bind(text(body), text(body), formats(body), values(body), formats(body));
            case 'D' -> new PgClientMessage.Describe(target(body), text(body));
            case 'E' -> new PgClientMessage.Execute(text(body), body.getInt());
            case 'C' -> new PgClientMessage.Close(target(body), text(body));
            case 'H' -> new PgClientMessage.Flush();
            case 'S' -> new PgClientMessage.Sync();
            case 'X' -> new PgClientMessage.Terminate();
            case 'd' -> new PgClientMessage.CopyData(slice(body, body.remaining()));
            case 'c' -> new PgClientMessage.CopyDone();
            case 'f' -> new PgClientMessage.CopyFail(text(body));
            default -> new PgClientMessage.Password(text(body));
        };
    }

    /** Consumes the next message, and returns a copy of its body. */
    private ByteBuffer take(int head, int length) {
        ByteBuffer body = ByteBuffer.wrap(Arrays.copyOfRange(bytes, from + head, from + head + length));
        from += head + length;
        if (from == to) {
            from = 0;
            to = 0;
            if (bytes.length > MAX_KEPT_BYTES) {
                bytes = new byte[INITIAL_BYTES];
            }
        }
        return body;
    }

    private int number(int at) {
        return ByteBuffer.wrap(bytes, at, LENGTH_BYTES).getInt();
    }

    /** Thrown for a body that does not fit its message type. */
    private static final class InvalidBody extends Exception {
        @Serial
        private static final long serialVersionUID = 1;

        private final SqlState state;

        InvalidBody(SqlState state, String message) {
            super(message, null, false, false);
            this.state = state;
        }
    }

    private static String reason(Exception e) {
        return e instanceof InvalidBody ? String.valueOf(e.getMessage()) : "it is truncated";
    }

    private static void checkEnd(ByteBuffer body) throws InvalidBody {
        if (body.hasRemaining()) {
            throw new InvalidBody(SqlState.PROTOCOL_VIOLATION, body.remaining() + " trailing bytes");
        }
    }

    private static Map<String, String> settings(ByteBuffer body) throws InvalidBody {
        Map<String, String> settings = new LinkedHashMap<>();
        while (true) {
            String name = text(body);
            if (name.isEmpty()) {
                return settings;
            }
            settings.put(name, text(body));
        }
    }

    /** Reads a zero-terminated string. ASCII needs no decoder. */
    @SuppressWarnings("ByteBufferBackingArray") // A body wraps a whole array.
    private static String text(ByteBuffer body) throws InvalidBody {
        int start = body.position();
        int highBits = 0;
        for (byte next = body.get(); next != 0; next = body.get()) {
            highBits |= next;
        }
        if (highBits >= 0) {
            return new String(body.array(), start, body.position() - 1 - start, StandardCharsets.ISO_8859_1);
        }
        return decoded(body.duplicate().position(start).limit(body.position() - 1));
    }

    private static String decoded(ByteBuffer bytes) throws InvalidBody {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException _) {
            throw new InvalidBody(
                    SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                    "the text is not valid UTF-8 (expected: client_encoding UTF8)");
        }
    }

    private static int count(ByteBuffer body) {
        return body.getShort() & 0xffff;
    }

    private static List<Integer> numbers(ByteBuffer body) {
        List<Integer> numbers = new ArrayList<>();
        for (int left = count(body); left > 0; left--) {
            numbers.add(body.getInt());
        }
        return numbers;
    }

    private static PgFormats formats(ByteBuffer body) throws InvalidBody {
        List<Boolean> areBinary = new ArrayList<>();
        for (int left = count(body); left > 0; left--) {
            int format = body.getShort();
            if (format != 0 && format != 1) {
                throw new InvalidBody(
                        SqlState.PROTOCOL_VIOLATION, "format " + format + " (expected: 0 text, 1 binary)");
            }
            areBinary.add(format == 1);
        }
        return areBinary.isEmpty() ? PgFormats.TEXT : new PgFormats(areBinary);
    }

    private static List<@Nullable ByteBuffer> values(ByteBuffer body) throws InvalidBody {
        List<@Nullable ByteBuffer> values = new ArrayList<>();
        for (int left = count(body); left > 0; left--) {
            int length = body.getInt();
            if (length < -1) {
                throw new InvalidBody(SqlState.PROTOCOL_VIOLATION, "invalid value length " + length);
            }
            values.add(length == -1 ? null : slice(body, length));
        }
        return values;
    }

    private static ByteBuffer slice(ByteBuffer body, int length) {
        if (length > body.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer slice = body.slice(body.position(), length);
        body.position(body.position() + length);
        return slice;
    }

    private static Target target(ByteBuffer body) throws InvalidBody {
        byte target = body.get();
        return switch (target) {
            case 'S' -> Target.STATEMENT;
            case 'P' -> Target.PORTAL;
            default ->
                throw new InvalidBody(
                        SqlState.PROTOCOL_VIOLATION,
                        "0x" + Integer.toHexString(target) + " (expected: S for a statement, P for a portal)");
        };
    }
}
