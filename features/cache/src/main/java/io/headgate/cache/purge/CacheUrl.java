package io.headgate.cache.purge;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The spelling of a URL in which purges and cached responses are compared: {@code host/path?query}, in ASCII.
 *
 * <p>It has no scheme, port or fragment. The host is in lower case, dot segments and repeated slashes are removed, and
 * each byte has one spelling. Different resources may share a spelling, so it is never a cache key.
 */
public final class CacheUrl {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** The characters that mean something else when they are escaped. */
    private static final String PATH_DELIMITERS = "/?";

    private static final String QUERY_DELIMITERS = "&=";

    private CacheUrl() {}

    /**
     * Returns the spelling of a request.
     *
     * @param authority the host, with or without a port
     * @param target the path and query, with one character for each byte, as in ISO 8859-1
     */
    public static String of(String authority, String target) {
        int end = target.indexOf('#') < 0 ? target.length() : target.indexOf('#');
        int query = target.indexOf('?');
        int pathEnd = query < 0 || query > end ? end : query;
        var url = new StringBuilder(authority.length() + target.length() + 1).append(host(authority));
        appendPath(url, target, pathEnd);
        if (pathEnd < end) {
            appendEscaped(url.append('?'), target, pathEnd + 1, end, /* isQuery= */ true);
        }
        return url.toString();
    }

    /** Returns the host of a URL in this spelling. */
    public static String hostOf(String url) {
        return url.substring(0, url.indexOf('/'));
    }

    /** Returns the bytes of {@code text} in UTF-8, with one character for each. */
    static String utf8Bytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static String host(String authority) {
        int colon = authority.lastIndexOf(':');
        int end = colon > authority.lastIndexOf(']') ? colon : authority.length();
        if (end > 0 && authority.charAt(end - 1) == '.') {
            end--;
        }
        return authority.substring(0, end).toLowerCase(Locale.ROOT);
    }

    /** Appends the path without dot segments (RFC 3986, section 5.2.4), and then without empty segments. */
    private static void appendPath(StringBuilder url, String target, int end) {
        int root = url.length();
        int from = target.startsWith("/") ? 1 : 0;
        do {
            int slash = target.indexOf('/', from);
            int to = slash < 0 || slash > end ? end : slash;
            int segment = url.length();
            appendEscaped(url.append('/'), target, from, to, /* isQuery= */ false);
            int dots = dots(url, segment + 1);
            if (dots > 0) {
                url.setLength(dots == 2 && segment > root ? url.lastIndexOf("/", segment - 1) : segment);
                if (to == end) {
                    url.append('/');
                }
            }
            from = to + 1;
        } while (from <= end);
        int length = root + 1;
        for (int i = length; i < url.length(); i++) {
            if (url.charAt(i) != '/' || url.charAt(length - 1) != '/') {
                url.setCharAt(length++, url.charAt(i));
            }
        }
        url.setLength(length);
    }

    /** Returns 1 or 2 if the rest of {@code url} is that many dots, and otherwise 0. */
    private static int dots(StringBuilder url, int from) {
        int length = url.length() - from;
        boolean isDots = (length == 1 || length == 2) && url.charAt(from) == '.' && url.charAt(url.length() - 1) == '.';
        return isDots ? length : 0;
    }

    private static void appendEscaped(StringBuilder url, String target, int from, int to, boolean isQuery) {
        String delimiters = isQuery ? QUERY_DELIMITERS : PATH_DELIMITERS;
        int i = from;
        while (i < to) {
            char next = target.charAt(i);
            boolean isEscape = next == '%'
                    && i + 2 < to
                    && HexFormat.isHexDigit(target.charAt(i + 1))
                    && HexFormat.isHexDigit(target.charAt(i + 2));
            int value = isEscape ? HexFormat.fromHexDigits(target, i + 1, i + 3) : next;
            i += isEscape ? 3 : 1;
            if (isQuery && value == ' ') {
                // Forms send a space as a plus sign.
                url.append('+');
            } else if (value <= ' '
                    || value > '~'
                    || value == '%'
                    || value == '#'
                    || (isEscape && delimiters.indexOf(value) >= 0)) {
                HEX.toHexDigits(url.append('%'), (byte) value);
            } else {
                url.append((char) value);
            }
        }
    }
}
