package io.headgate.proxy.accesslog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.proxy.message.ByteSink;
import java.util.HexFormat;
import java.util.Set;

/**
 * Replaces the values of secret query parameters: {@code a=1&%6Bey=abc} becomes {@code a=1&%6Bey=***} if {@code key} is
 * secret. Confined to one event loop.
 *
 * <p>It masks every spelling that the key of a limit reads: percent-encoded, in any case, with any punctuation for any
 * other, after spaces, and before a NUL or a subscript. It also masks some that no key reads, because a misplaced
 * credential is still one: a name may follow {@code ?} or {@code #}, and a value ends only at {@code &}.
 */
final class QueryMask {
    static final String MASK = "***";

    private final byte[][] names;
    private final ByteSink masked = new ByteSink(256);

    QueryMask(Set<String> names) {
        this.names = names.stream().map(name -> name.getBytes(UTF_8)).toArray(byte[][]::new);
    }

    /** Returns a masked copy of a query or a URL, in linear time. It is valid until the next call. */
    ByteSink apply(byte[] text, int from, int to) {
        masked.clear();
        int copied = from;
        int at = from;
        while (at < to) {
            int nameEnd = at == from || isDelimiter(text[at - 1]) ? secretNameEnd(text, at, to) : -1;
            if (nameEnd < 0) {
                at++;
                continue;
            }
            at = indexOf('&', text, nameEnd, to);
            int equals = indexOf('=', text, nameEnd, at);
            if (equals < at) {
                masked.put(text, copied, equals + 1);
                masked.put(MASK);
                copied = at;
            }
        }
        masked.put(text, copied, to);
        return masked;
    }

    void putUrl(ByteSink out, byte[] text, int from, int to) {
        apply(text, from, to);
        out.put(masked.bytes(), 0, masked.length());
    }

    /** Appends the value of a request's header, masked. */
    void putHeader(ByteSink out, RequestHead request, int i) {
        if (request.headerId(i) == HeaderId.REFERER) {
            putUrl(out, request.bytes(), request.valueStart(i), request.valueEnd(i));
        } else {
            putText(out, request.bytes(), request.valueStart(i), request.valueEnd(i));
        }
    }

    /** Appends text that may hold a URL, such as {@code Location}, masked from the first {@code ?} or {@code #}. */
    void putText(ByteSink out, byte[] text, int from, int to) {
        int query = indexOf('#', text, from, indexOf('?', text, from, to));
        out.put(text, from, query);
        putUrl(out, text, query, to);
    }

    private static boolean isDelimiter(byte b) {
        return b == '&' || b == '?' || b == ';' || b == '#';
    }

    /** Returns {@code to} if there is no such character. */
    private static int indexOf(char wanted, byte[] text, int from, int to) {
        int at = from;
        while (at < to && text[at] != wanted) {
            at++;
        }
        return at;
    }

    /** Returns the index behind the name of a secret parameter that begins at {@code from}, or -1. */
    private int secretNameEnd(byte[] text, int from, int to) {
        int start = from;
        while (start < to && (decoded(text, start, to) == ' ' || decoded(text, start, to) == '+')) {
            start += isEscape(text, start, to) ? 3 : 1;
        }
        for (byte[] name : names) {
            int at = start;
            int matched = 0;
            while (matched < name.length && at < to && folded(decoded(text, at, to)) == folded(name[matched] & 0xFF)) {
                at += isEscape(text, at, to) ? 3 : 1;
                matched++;
            }
            if (matched == name.length && at < to && (text[at] == '=' || startsSuffix(decoded(text, at, to)))) {
                return at;
            }
        }
        return -1;
    }

    private static boolean startsSuffix(int octet) {
        return octet == '[' || octet == 0;
    }

    private static boolean isEscape(byte[] text, int at, int to) {
        return text[at] == '%'
                && at + 2 < to
                && HexFormat.isHexDigit(text[at + 1])
                && HexFormat.isHexDigit(text[at + 2]);
    }

    private static int decoded(byte[] text, int at, int to) {
        return isEscape(text, at, to)
                ? (HexFormat.fromHexDigit(text[at + 1]) << 4) | HexFormat.fromHexDigit(text[at + 2])
                : text[at] & 0xFF;
    }

    private static int folded(int octet) {
        return octet < 0x80 && Character.isLetterOrDigit(octet) ? Character.toLowerCase(octet) : '-';
    }
}
