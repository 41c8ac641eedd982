package io.headgate.configuration.template;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.template.Template;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads values without variables. The methods return null after reporting a problem. */
public final class LiteralValues {
    private static final TextRule QUERY = new TextRule(
            Pattern.compile("(?!\\?)[!-~&&[^#]]*"),
            2_048,
            "a query without a leading ?, a fragment, spaces or unescaped non-ASCII characters");

    private static final TextRule AUTHORITY = new TextRule(
            Pattern.compile("(?:" + TextRule.HOST.pattern() + "|\\[[0-9a-f:.]{2,45}])(?::[1-9][0-9]{0,4})?"),
            TextRule.HOST.maxLength() + ":65535".length(),
            "a DNS name with an optional port, such as api.internal or api.internal:8080");

    private static final TextRule LOCATION = new TextRule(
            Pattern.compile("\\P{Cc}*"), 2_048, "an absolute http or https URL, or a path with a leading slash");

    static final TextRule TEXT = new TextRule(TextRule.ANY.pattern(), 65_536, "text of at most 65536 characters");

    private LiteralValues() {}

    static @Nullable String read(YamlValue value, Template.Kind kind) {
        return switch (kind) {
            case HEADER -> value.text(TextRule.FIELD_VALUE);
            case PATH -> path(value);
            case QUERY -> value.text(QUERY);
            case HOST, REDIRECT_HOST -> authority(value);
            case LOCATION -> location(value);
            case TEXT -> {
                String text = value.text(TEXT);
                yield text == null ? null : Template.bytesOf(text);
            }
        };
    }

    /** Reads a path without empty or dot segments. */
    public static @Nullable String path(YamlValue value) {
        String path = value.text(TextRule.PATH);
        return path == null || TextRule.normal(path) ? path : value.wrong("a path without empty, . or .. segments");
    }

    private static @Nullable String authority(YamlValue value) {
        String authority = value.text(AUTHORITY);
        if (authority == null) {
            return null;
        }
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') && Integer.parseInt(authority.substring(colon + 1)) > 65_535
                ? value.wrong("a port in the range 1..65535")
                : authority.toLowerCase(Locale.ROOT);
    }

    private static @Nullable String location(YamlValue value) {
        String written = value.text(LOCATION);
        if (written == null) {
            return null;
        }
        String location = ascii(written);
        try {
            var uri = new URI(location);
            String scheme = uri.getScheme();
            boolean absolute = uri.getHost() != null && ("http".equals(scheme) || "https".equals(scheme));
            boolean path = !uri.isAbsolute() && location.startsWith("/") && !location.startsWith("//");
            return absolute || path ? location : value.wrong(LOCATION.expected());
        } catch (URISyntaxException e) {
            return value.errorAtCharacter(
                    location.equals(written) ? Math.max(0, e.getIndex()) : 0,
                    Kind.VALUE,
                    value.shown() + ": " + e.getReason() + " (expected: " + LOCATION.expected() + ")");
        }
    }

    /** Percent-encodes the non-ASCII characters of a URL as UTF-8 (RFC 3987, section 3.1). */
    static String ascii(String url) {
        var encoded = new StringBuilder(url.length());
        for (byte b : url.getBytes(UTF_8)) {
            if (b < 0) {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            } else {
                encoded.append((char) b);
            }
        }
        return encoded.toString();
    }
}
