package io.headgate.proxy.message;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;

/** Validates {@code tracestate} by W3C Trace Context, level 2, section 3.3.2. Stateless; allocates nothing. */
final class TraceStateSyntax {
    private static final int MAX_MEMBERS = 32;
    /** Of a key, and of a value. */
    private static final int MAX_LENGTH = 256;

    private TraceStateSyntax() {}

    /** Returns whether a request has the header, with at least one member, and all of its lines are valid. */
    static boolean isValid(RequestHead request) {
        int members = 0;
        for (int i = request.find(HeaderId.TRACESTATE); i >= 0 && i < request.headerCount(); i++) {
            if (request.headerId(i) == HeaderId.TRACESTATE) {
                int more = members(request.bytes(), request.valueStart(i), request.valueEnd(i));
                if (more < 0) {
                    return false;
                }
                members += more;
            }
        }
        return members > 0 && members <= MAX_MEMBERS;
    }

    /** Returns the number of members in one line, or -1 if one is invalid. */
    private static int members(byte[] in, int from, int to) {
        int members = 0;
        int start = from;
        while (start < to) {
            int comma = indexOf(',', in, start, to);
            int end = comma;
            while (start < end && isSpace(in[start])) {
                start++;
            }
            while (start < end && isSpace(in[end - 1])) {
                end--;
            }
            if (start < end) {
                int equals = indexOf('=', in, start, end);
                if (!isKey(in, start, equals) || !isValue(in, equals + 1, end)) {
                    return -1;
                }
                members++;
            }
            start = comma + 1;
        }
        return members;
    }

    private static boolean isKey(byte[] in, int from, int to) {
        for (int i = from; i < to; i++) {
            boolean isAlphanumeric = (in[i] >= 'a' && in[i] <= 'z') || (in[i] >= '0' && in[i] <= '9');
            if (!isAlphanumeric && (i == from || "_-*/@".indexOf(in[i]) < 0)) {
                return false;
            }
        }
        return to > from && to - from <= MAX_LENGTH;
    }

    private static boolean isValue(byte[] in, int from, int to) {
        for (int i = from; i < to; i++) {
            if (in[i] < ' ' || in[i] > '~' || in[i] == '=') {
                return false;
            }
        }
        return to > from && to - from <= MAX_LENGTH;
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t';
    }

    /** Returns {@code to} if there is no such character. */
    private static int indexOf(char wanted, byte[] in, int from, int to) {
        int at = from;
        while (at < to && in[at] != wanted) {
            at++;
        }
        return at;
    }
}
