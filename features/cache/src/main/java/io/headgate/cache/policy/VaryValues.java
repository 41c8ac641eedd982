package io.headgate.cache.policy;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Appends the values of the request headers that select a variant to a cache key (RFC 9111, section 4.1). Allocates
 * only for headers that the route's edits add.
 *
 * <p>A header is written as its name, a colon and its lines joined by {@code ", "} unless it is absent, and a line
 * feed. Values cannot contain control characters, so different requests cannot produce the same bytes by accident.
 */
public final class VaryValues {
    /** The codings that clients list in practice. A list of only these is written as a set. */
    private static final byte[][] CODINGS = Stream.of("gzip", "deflate", "br", "zstd", "identity", "compress")
            .map(ByteSink::ascii)
            .toArray(byte[][]::new);

    private VaryValues() {}

    /**
     * Appends the values that the endpoint would receive.
     *
     * @param names {@link StoredHead#vary}
     */
    public static void append(ByteSink key, List<String> names, RequestHead request, HeaderEdits requestEdits) {
        for (int n = 0; n < names.size(); n++) {
            String name = names.get(n);
            // The endpoint may change its Vary while variants of the earlier one are still stored.
            for (int i = 0; i < name.length(); i++) {
                key.put(name.charAt(i));
            }
            int start = key.length();
            boolean hasAliases = appendReceived(key, name, request, requestEdits);
            List<HeaderEdits.Field> added = requestEdits.headers();
            for (int i = 0; i < added.size(); i++) {
                if (added.get(i).name().equals(name)) {
                    separate(key, start);
                    key.put(added.get(i).value());
                }
            }
            if (key.length() > start && !hasAliases) {
                normalize(key, start + 1, name);
            }
            key.put('\n');
        }
    }

    /**
     * Also appends lines with other spellings of the name, because CGI-style endpoints read {@code X_Theme} as {@code
     * X-Theme}. Returns whether there are any.
     */
    private static boolean appendReceived(ByteSink key, String name, RequestHead request, HeaderEdits edits) {
        byte[] bytes = request.bytes();
        int start = key.length();
        boolean hasAliases = false;
        for (int i = 0; i < request.headerCount(); i++) {
            int from = request.nameStart(i);
            int to = request.nameEnd(i);
            if (to - from != name.length()
                    || !isSpelling(name, bytes, from, /* exactly= */ false)
                    || request.hopByHop(i)
                    || (edits.dropsAny() && edits.drops(bytes, from, to))) {
                continue;
            }
            if (!isSpelling(name, bytes, from, /* exactly= */ true)) {
                hasAliases = true;
                key.put('\r');
                key.put(bytes, from, request.valueEnd(i));
                key.put('\r');
            } else if (edits.dropsCookies() && request.headerId(i) == HeaderId.COOKIE) {
                appendCookies(key, start, bytes, request.valueStart(i), request.valueEnd(i), edits);
            } else {
                separate(key, start);
                key.put(bytes, request.valueStart(i), request.valueEnd(i));
            }
        }
        return hasAliases;
    }

    private static boolean isSpelling(String name, byte[] bytes, int from, boolean exactly) {
        for (int i = 0; i < name.length(); i++) {
            int actual = lowerCase(bytes[from + i]);
            char wanted = name.charAt(i);
            if (actual != wanted
                    && (exactly || Character.isLetterOrDigit(actual) || Character.isLetterOrDigit(wanted))) {
                return false;
            }
        }
        return true;
    }

    private static void separate(ByteSink key, int start) {
        if (key.length() == start) {
            key.put(':');
        } else {
            key.put(',');
            key.put(' ');
        }
    }

    private static void appendCookies(ByteSink key, int keyStart, byte[] bytes, int from, int to, HeaderEdits edits) {
        boolean hasAny = false;
        int end;
        for (int start = from; start < to; start = end + 1) {
            end = indexOf(bytes, start, to, ';');
            while (start < end && bytes[start] == ' ') {
                start++;
            }
            if (start < end && !edits.dropsCookie(bytes, start, end)) {
                if (hasAny) {
                    key.put(';');
                    key.put(' ');
                } else {
                    separate(key, keyStart);
                }
                key.put(bytes, start, end);
                hasAny = true;
            }
        }
    }

    /** Only differences that the header's syntax declares meaningless are removed. */
    private static void normalize(ByteSink key, int from, String name) {
        if (name.equals("accept-language")) {
            compact(key, from);
        } else if (name.equals("accept-encoding")) {
            compact(key, from);
            replaceCodingsBySet(key, from);
        }
    }

    /** Converts to lower case, and removes the whitespace next to commas and semicolons. */
    private static void compact(ByteSink key, int from) {
        byte[] bytes = key.bytes();
        int end = from;
        for (int i = from; i < key.length(); i++) {
            byte b = bytes[i];
            while (isSeparator(b) && end > from && isBlank(bytes[end - 1])) {
                end--;
            }
            if (!(isBlank(b) && end > from && isSeparator(bytes[end - 1]))) {
                bytes[end++] = (byte) lowerCase(b);
            }
        }
        key.retract(key.length() - end);
    }

    private static void replaceCodingsBySet(ByteSink key, int from) {
        byte[] bytes = key.bytes();
        int set = 0;
        int end;
        for (int start = from; start < key.length(); start = end + 1) {
            end = indexOf(bytes, start, key.length(), ',');
            int coding = 0;
            while (coding < CODINGS.length
                    && !Arrays.equals(CODINGS[coding], 0, CODINGS[coding].length, bytes, start, end)) {
                coding++;
            }
            if (coding == CODINGS.length) {
                return;
            }
            set |= 1 << coding;
        }
        key.retract(key.length() - from);
        key.put('\0');
        key.putDecimal(set);
    }

    private static int indexOf(byte[] bytes, int from, int to, char wanted) {
        int at = from;
        while (at < to && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    private static boolean isSeparator(byte b) {
        return b == ',' || b == ';';
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }

    private static int lowerCase(byte b) {
        return b >= 'A' && b <= 'Z' ? b | 0x20 : b;
    }
}
