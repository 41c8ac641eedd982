package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.MatchedPath;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Builds the path, query and fragment of a URL, and escapes each value for its section. Used for one expansion. */
final class UrlBuilder {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** The characters of a path that would end a query parameter or change its value. */
    private static final String SPECIAL_IN_QUERY = "&;+#";

    /** The visible characters that are invalid in a path segment, or that some endpoints do not take as its text. */
    private static final String SPECIAL_IN_PATH = "%?#;\\\"<>[]^`{|}";

    private final StringBuilder out = new StringBuilder();
    private final boolean hasPath;
    /** The index at which the query or the fragment begins; -1 while the path continues. */
    private int pathEnd;

    private UrlBuilder(boolean hasPath) {
        this.hasPath = hasPath;
        pathEnd = hasPath ? -1 : 0;
    }

    static UrlBuilder startingInPath() {
        return new UrlBuilder(/* hasPath= */ true);
    }

    static UrlBuilder startingInQuery() {
        return new UrlBuilder(/* hasPath= */ false);
    }

    /** Percent-encodes all but the unreserved characters. */
    static String escaped(String value) {
        UrlBuilder builder = startingInQuery();
        builder.appendEscaped(value);
        return builder.out.toString();
    }

    /** Percent-encodes the characters that are not visible ASCII, and those in {@code special}. */
    static String encoded(String text, String special) {
        UrlBuilder builder = startingInQuery();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            builder.append(c, /* escaped= */ c <= ' ' || c >= 0x7F || special.indexOf(c) >= 0);
        }
        return builder.out.toString();
    }

    int length() {
        return out.length();
    }

    /** Appends text whose {@code ?} or {@code #} may end the path. */
    void appendLiteral(String text) {
        for (int i = 0; pathEnd < 0 && i < text.length(); i++) {
            if (text.charAt(i) == '?' || text.charAt(i) == '#') {
                pathEnd = out.length() + i;
            }
        }
        out.append(text);
    }

    void append(String value, Variable.Content content) {
        boolean inPath = pathEnd < 0;
        switch (content) {
            case TOKEN -> out.append(value);
            case TEXT -> appendEscaped(value);
            case FORM_VALUE -> appendEscaped(formDecoded(value));
            case DECODED_PATH ->
                out.append(encoded(value, inPath ? SPECIAL_IN_PATH : SPECIAL_IN_PATH + SPECIAL_IN_QUERY));
            case QUERY_PART -> {
                if (inPath) {
                    appendEscaped(formDecoded(value));
                } else {
                    out.append(value);
                }
            }
            case QUERY -> {
                if (inPath) {
                    appendEscaped(value);
                } else {
                    out.append(value);
                }
            }
            case MARKED_QUERY -> appendLiteral(value);
            case PATH, TARGET -> {
                if (inPath) {
                    appendLiteral(value);
                } else {
                    appendAsParameter(value);
                }
            }
        }
    }

    private void appendEscaped(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            append(c, /* escaped= */ c >= 0x80 || !(Character.isLetterOrDigit(c) || "-._~".indexOf(c) >= 0));
        }
    }

    private void appendAsParameter(String encoded) {
        for (int i = 0; i < encoded.length(); i++) {
            append(encoded.charAt(i), /* escaped= */ SPECIAL_IN_QUERY.indexOf(encoded.charAt(i)) >= 0);
        }
    }

    private void append(char c, boolean escaped) {
        if (escaped) {
            out.append('%').append(HEX.toHexDigits((byte) c));
        } else {
            out.append(c);
        }
    }

    /**
     * Returns the result, or null if its path is invalid or has a dot segment. The path gets exactly one leading slash:
     * without one it would extend a host before it, and URL parsers take what follows two for a host.
     */
    @Nullable
    String build() {
        if (!hasPath) {
            return out.toString();
        }
        int slashes = 0;
        while (slashes < out.length() && out.charAt(slashes) == '/') {
            slashes++;
        }
        int pathLength = (pathEnd < 0 ? out.length() : pathEnd) - slashes + 1;
        String result = out.replace(0, slashes, "/").toString();
        return MatchedPath.staysInPlace(result.getBytes(ISO_8859_1), 0, pathLength) ? result : null;
    }

    /** Decodes a name or value of a query to bytes as Latin-1. A {@code %} that begins no escape is kept. */
    static String formDecoded(String text) {
        return percentDecoded(text, /* plus= */ ' ');
    }

    /** Like {@link #formDecoded}, with the character that a {@code +} stands for. */
    static String percentDecoded(String text, char plus) {
        var decoded = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '%'
                    && i + 2 < text.length()
                    && HexFormat.isHexDigit(text.charAt(i + 1))
                    && HexFormat.isHexDigit(text.charAt(i + 2))) {
                decoded.append((char) HexFormat.fromHexDigits(text, i + 1, i + 3));
                i += 2;
            } else {
                decoded.append(c == '+' ? plus : c);
            }
        }
        return decoded.toString();
    }
}
