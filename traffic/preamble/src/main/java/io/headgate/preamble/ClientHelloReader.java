package io.headgate.preamble;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.preamble.ClientHello.Complete;
import io.headgate.preamble.ClientHello.Fault;
import io.headgate.preamble.ClientHello.Incomplete;
import io.headgate.preamble.ClientHello.Malformed;

/** Parses TLS records and the ClientHello message that they contain. Stateless. */
final class ClientHelloReader {
    private static final int HANDSHAKE_RECORD = 22;
    private static final int MAJOR_VERSION = 3;
    private static final int RECORD_HEADER = 5;
    /** RFC 8446 section 5.1: of the plain text in one record. */
    private static final int MAX_RECORD = 1 << 14;

    private static final int CLIENT_HELLO = 1;
    private static final int MESSAGE_HEADER = 4;
    private static final int VERSION_AND_RANDOM = 2 + 32;
    private static final int SERVER_NAME = 0;
    private static final int HOST_NAME = 0;
    private static final int MAX_NAME = 255;

    /** From {@link #behind}: the field does not fit. */
    private static final int OUTSIDE = -1;

    private ClientHelloReader() {}

    static ClientHello read(byte[] bytes, int from, int to) {
        byte[] message = new byte[to - from];
        int have = 0;
        int record = from;
        while (true) {
            Fault fault = record == from ? Fault.NOT_TLS : Fault.BROKEN;
            // Whoever speaks something else is recognised by the first byte, before a whole record header is there.
            if ((record < to && bytes[record] != HANDSHAKE_RECORD)
                    || (record + 1 < to && bytes[record + 1] != MAJOR_VERSION)) {
                return new Malformed(fault);
            }
            if (to - record < RECORD_HEADER) {
                return incomplete(to - from);
            }
            int length = u16(bytes, record + 3);
            if (length == 0 || length > MAX_RECORD) {
                return new Malformed(fault);
            }
            int content = record + RECORD_HEADER;
            int there = Math.min(length, to - content);
            System.arraycopy(bytes, content, message, have, there);
            have += there;
            if (have > 0 && message[0] != CLIENT_HELLO) {
                return new Malformed(Fault.NOT_TLS);
            }
            if (have >= MESSAGE_HEADER) {
                int end = MESSAGE_HEADER + ((message[1] & 0xFF) << 16) + u16(message, 2);
                if (end > ClientHello.MAX_BYTES) {
                    return new Malformed(Fault.TOO_LONG);
                }
                if (have >= end) {
                    return message(message, end);
                }
            }
            if (there < length) {
                return incomplete(to - from);
            }
            record = content + length;
        }
    }

    private static ClientHello incomplete(int received) {
        return received < ClientHello.MAX_BYTES ? new Incomplete() : new Malformed(Fault.TOO_LONG);
    }

    private static ClientHello message(byte[] message, int end) {
        int sessionId = MESSAGE_HEADER + VERSION_AND_RANDOM;
        int cipherSuites = behind(message, sessionId, end, /* lengthBytes= */ 1);
        int compressionMethods = behind(message, cipherSuites, end, /* lengthBytes= */ 2);
        int extensions = behind(message, compressionMethods, end, /* lengthBytes= */ 1);
        if (extensions == end) {
            return new Complete("");
        }
        if (behind(message, extensions, end, /* lengthBytes= */ 2) != end) {
            return new Malformed(Fault.BROKEN);
        }
        ClientHello name = null;
        for (int extension = extensions + 2; extension < end; ) {
            int next = behind(message, extension + 2, end, /* lengthBytes= */ 2);
            if (next == OUTSIDE) {
                return new Malformed(Fault.BROKEN);
            }
            if (u16(message, extension) == SERVER_NAME) {
                if (name != null) {
                    return new Malformed(Fault.BROKEN);
                }
                name = serverName(message, extension + 4, next);
            }
            extension = next;
        }
        return name == null ? new Complete("") : name;
    }

    /** A list with one entry: no other kind than host names was ever defined, and there may be one of each. */
    private static ClientHello serverName(byte[] message, int list, int end) {
        int entry = list + 2;
        boolean oneHostName = behind(message, list, end, /* lengthBytes= */ 2) == end
                && entry < end
                && message[entry] == HOST_NAME
                && behind(message, entry + 1, end, /* lengthBytes= */ 2) == end;
        if (!oneHostName) {
            return new Malformed(Fault.BROKEN);
        }
        int name = entry + 3;
        boolean good = name < end && end - name <= MAX_NAME;
        for (int i = name; i < end; i++) {
            good &= isOfName(message[i]);
        }
        return good ? new Complete(new String(message, name, end - name, ISO_8859_1)) : new Malformed(Fault.BAD_NAME);
    }

    private static boolean isOfName(byte octet) {
        return (octet >= 'a' && octet <= 'z')
                || (octet >= 'A' && octet <= 'Z')
                || (octet >= '0' && octet <= '9')
                || octet == '-'
                || octet == '.'
                || octet == '_';
    }

    /**
     * Where the field at {@code at} ends, which begins with its length in one or two bytes, or {@link #OUTSIDE}; also
     * if {@code at} is that.
     */
    private static int behind(byte[] message, int at, int end, int lengthBytes) {
        if (at == OUTSIDE || end - at < lengthBytes) {
            return OUTSIDE;
        }
        int length = lengthBytes == 1 ? message[at] & 0xFF : u16(message, at);
        int next = at + lengthBytes + length;
        return next <= end ? next : OUTSIDE;
    }

    private static int u16(byte[] bytes, int at) {
        return (bytes[at] & 0xFF) << 8 | (bytes[at + 1] & 0xFF);
    }
}
