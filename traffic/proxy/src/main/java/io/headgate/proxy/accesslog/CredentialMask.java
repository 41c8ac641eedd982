package io.headgate.proxy.accesslog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Hides whatever may be a credential in a URL that is shown to operators or exported in a span. Unlike the access log's
 * mask, it needs no configuration, and it hides some harmless values too. Stateless, and too slow for an event loop.
 *
 * <p>Arguments have one character for each byte. Results are printable ASCII, with other bytes percent-encoded.
 */
public final class CredentialMask {
    /** The spelling of OpenTelemetry's semantic conventions. */
    private static final String MASK = "REDACTED";

    /** Longer than the numbers, dates and parts of UUIDs in URLs, and no longer than common API keys. */
    private static final int OPAQUE_LENGTH = 20;

    /** The short words must end there, so that {@code keyword}, {@code author} and {@code zipcode} do not match. */
    private static final String SECRET_NAME = "(?i:assertion|authoriz|credential|hmac|jwt|passw|saml|secret|session"
            + "|signature|token)|(?i:auth|key|otp|pass|pwd|sig|ticket)s?(?![a-z])|(?<![a-z])(?i:code)(?![a-z])";

    private static final Pattern SECRET_IN_NAME = Pattern.compile(SECRET_NAME);

    /** A path parameter with such a name, the long segment of a one-time link, or a JWT. Group 1 or 2 is kept. */
    private static final Pattern SECRET_IN_PATH =
            Pattern.compile("(;\\w{0,32}?(?:" + SECRET_NAME + ")\\w{0,32}=)[^/;&]*"
                    + "|(/[\\w-]{0,32}?(?i:activat|confirm|invit|reset|token|verif)[\\w-]{0,32}/)"
                    + "(?=[a-zA-Z-]*\\d)[\\w.~-]{16,}"
                    + "|eyJ[\\w.-]{12,}");

    private CredentialMask() {}

    /** Masks a path. */
    public static String path(String text) {
        boolean mayMatch = text.length() > OPAQUE_LENGTH || text.indexOf(';') >= 0;
        return maskOpaqueRuns(mayMatch ? SECRET_IN_PATH.matcher(text).replaceAll("$1$2" + MASK) : text);
    }

    /** Masks each run of {@value #OPAQUE_LENGTH} or more letters and digits, unless it looks like a name. */
    private static String maskOpaqueRuns(String text) {
        StringBuilder out = null;
        int at = 0;
        while (at < text.length()) {
            int end = endOfRun(text, at);
            char first = text.charAt(at);
            boolean isOpaque = end - at >= OPAQUE_LENGTH && !isWord(text, at, end);
            boolean isPrintable = first > ' ' && first < 0x7f;
            if (out == null && (isOpaque || !isPrintable)) {
                out = new StringBuilder().append(text, 0, at);
            }
            if (out != null && isOpaque) {
                out.append(MASK);
            } else if (out != null && isPrintable) {
                out.append(text, at, end);
            } else if (out != null) {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) first));
            }
            at = end;
        }
        return out == null ? text : out.toString();
    }

    /** Returns the end of a run of letters, digits and underscores, or of one other character. */
    private static int endOfRun(String text, int from) {
        int at = from;
        while (at < text.length() && isOfRun(text.charAt(at))) {
            at++;
        }
        return Math.max(at, from + 1);
    }

    private static boolean isOfRun(char c) {
        return isLowerCase(c) || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
    }

    private static boolean isLowerCase(char c) {
        return c >= 'a' && c <= 'z';
    }

    /** Recognises names such as {@code list_shipping_addresses} and {@code ListShippingAddresses}. */
    private static boolean isWord(String text, int from, int to) {
        int capitals = 0;
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c >= '0' && c <= '9') {
                return false;
            }
            capitals += isLowerCase(c) || c == '_' ? 0 : 1;
        }
        return 4 * capitals <= to - from;
    }

    /**
     * Masks the values of secret parameters and of those whose names suggest a credential, also within another value,
     * and then the rest as a {@link #path}.
     */
    public static String query(String text, Set<String> secretParameters) {
        String query = text;
        if (!secretParameters.isEmpty()) {
            query = new QueryMask(secretParameters)
                    .apply(text.getBytes(ISO_8859_1), 0, text.length())
                    .asLatin1();
        }
        var masked = new StringJoiner("&");
        for (String parameter : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            boolean isSecret = equals >= 0 && (parameter.endsWith("=" + QueryMask.MASK) || namesSecret(parameter));
            masked.add(isSecret ? parameter.substring(0, equals + 1) + MASK : parameter);
        }
        return path(masked.toString());
    }

    /** Returns whether a parameter has a secret name, or holds a query, JSON or a URL with one or with a password. */
    private static boolean namesSecret(String parameter) {
        String lowerCase = parameter.toLowerCase(Locale.ROOT);
        int url = Math.max(lowerCase.indexOf("://"), lowerCase.indexOf("%3a%2f%2f"));
        if (url >= 0 && lastIndexOf(lowerCase, "@", "%40") > url) {
            return true;
        }
        int lastValue = Math.max(lastIndexOf(lowerCase, "=", "%3d"), lastIndexOf(lowerCase, ":", "%3a"));
        return SECRET_IN_NAME.matcher(parameter).region(0, lastValue).find();
    }

    private static int lastIndexOf(String text, String plain, String encoded) {
        return Math.max(text.lastIndexOf(plain), text.lastIndexOf(encoded));
    }
}
