package io.headgate.dns.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A stub resolver's query for the SRV records of a name (RFC 2782): encodes the query, and validates and decodes its
 * response. Like {@link AddressQuery}, it accepts records behind aliases. Sans-I/O; immutable.
 *
 * @param id random for each query, so that a forger has to guess it
 * @param name one that {@link AddressQuery#isValidName} accepts
 */
public record ServiceQuery(short id, String name) {
    private static final short TYPE = 33;
    private static final int MAX_NAME_CHARACTERS = 253;

    /** A name has at most 127 labels, and each needs at most one pointer. More steps are a loop. */
    private static final int MAX_NAME_STEPS = 255;

    /** DNS allows any octet in a label, but targets become part of headers, logs and metrics. */
    private static final Pattern HOST_LABEL = Pattern.compile("[A-Za-z0-9_-]{1,63}");

    /**
     * One SRV record.
     *
     * @param target a host name in lower case, without a trailing dot; empty for the root, "."
     */
    public record ServiceRecord(int priority, int weight, int port, String target) {}

    /** The content of a response. */
    public sealed interface Response {
        /**
         * A definite result.
         *
         * @param records those whose target is a host name or the root; empty also if the name does not exist
         * @param ttlSeconds the lowest of all records, {@code 0..}; meaningful only with records
         */
        record Records(List<ServiceRecord> records, int ttlSeconds) implements Response {}

        /** The response is too long for its transport. */
        record Truncated() implements Response {}

        /** Any other response code than NOERROR and NXDOMAIN. */
        record Failed(int code) implements Response {}
    }

    /** Encodes the query, without EDNS. */
    public byte[] octets() {
        return StubMessages.question(id, name, TYPE, /* additional= */ 0).toByteArray();
    }

    /** Returns whether a message is the response to this query. */
    public boolean isAnsweredBy(byte[] message, int length) {
        return StubMessages.isResponse(octets(), message, length);
    }

    /**
     * Decodes the response.
     *
     * @throws IOException if the message is malformed, or is not the response to this query
     */
    public Response read(byte[] message, int length) throws IOException {
        if (!isAnsweredBy(message, length)) {
            throw new IOException("the DNS response does not match the query");
        }
        ByteBuffer in = ByteBuffer.wrap(message, 0, length);
        int code = StubMessages.code(in);
        if (code == StubMessages.NO_SUCH_NAME) {
            return new Response.Records(List.of(), 0);
        }
        if (code != StubMessages.NO_ERROR) {
            return new Response.Failed(code);
        }
        try {
            return StubMessages.isTruncated(in) ? new Response.Truncated() : records(in);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the DNS response is malformed", e);
        }
    }

    private Response records(ByteBuffer in) {
        in.position(octets().length);
        List<ServiceRecord> records = new ArrayList<>();
        int ttlSeconds = Integer.MAX_VALUE;
        for (int i = StubMessages.answerCount(in); i > 0; i--) {
            StubMessages.skipName(in);
            short type = in.getShort();
            short kind = in.getShort();
            ttlSeconds = Math.min(ttlSeconds, StubMessages.ttlSeconds(in));
            int length = in.getChar();
            int end = in.position() + length;
            if (type == TYPE && kind == StubMessages.INTERNET) {
                ByteBuffer data = in.duplicate().limit(end);
                int priority = data.getChar();
                int weight = data.getChar();
                int port = data.getChar();
                String target = hostName(data);
                if (target != null) {
                    records.add(new ServiceRecord(priority, weight, port, target));
                }
            }
            in.position(end);
        }
        return new Response.Records(List.copyOf(records), ttlSeconds);
    }

    /** Returns null if it is no host name. Follows pointers, as RFC 3597, section 4 advises for SRV records. */
    private static @Nullable String hostName(ByteBuffer in) {
        var host = new StringJoiner(".");
        for (int step = 0; step < MAX_NAME_STEPS; step++) {
            int length = in.get() & 0xff;
            if (length == 0) {
                return host.toString().toLowerCase(Locale.ROOT);
            }
            if (length >= StubMessages.POINTER) {
                in.position((length & ~StubMessages.POINTER) << 8 | (in.get() & 0xff));
                continue;
            }
            byte[] octets = new byte[length];
            in.get(octets);
            String label = new String(octets, ISO_8859_1);
            if (!HOST_LABEL.matcher(label).matches() || host.add(label).length() > MAX_NAME_CHARACTERS) {
                return null;
            }
        }
        throw new IllegalArgumentException("a name has a loop of pointers");
    }
}
