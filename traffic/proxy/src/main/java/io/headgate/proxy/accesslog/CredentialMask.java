package io.headgate.proxy.accesslog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Hides whatever may be a credential in a URL that is shown to operators or exported in a span. Unlike the access log's
 * mask, it needs no configuration, and it hides some harmless values too. Stateless; linear time.
 *
 * <p>Arguments have one character for each byte. Results are printable ASCII, with other bytes percent-encoded.
 */
public final class CredentialMask {
    /** The spelling of OpenTelemetry's semantic conventions. */
    private static final String MASK = "REDACTED";

    /** Longer than the numbers, dates and parts of UUIDs in URLs, and no longer than common API keys. */
    private static final int OPAQUE_LENGTH = 20;

    private static final List<String> SECRET_WORDS = List.of(
            "assertion",
            "auth",
            "code",
            "credential",
            "hmac",
            "jwt",
            "key",
            "otp",
            "pass",
            "pwd",
            "saml",
            "secret",
            "session",
            "sig",
            "ticket",
            "token");

    private CredentialMask() {}

    /** Masks each run of {@value #OPAQUE_LENGTH} or more letters and digits, unless it looks like a name. */
    public static String path(String text) {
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

    private static boolean namesSecret(String parameter) {
        String lowerCase = parameter.toLowerCase(Locale.ROOT);
        int lastEquals = Math.max(lowerCase.lastIndexOf('='), lowerCase.lastIndexOf("%3d"));
        for (String word : SECRET_WORDS) {
            if (lowerCase.lastIndexOf(word, lastEquals) >= 0) {
                return true;
            }
        }
        return false;
    }
}
