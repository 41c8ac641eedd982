package io.headgate.importer.caddy.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.importer.output.ValueTemplate;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Brings the literal text of a path or query into the form that Headgate's configuration requires. Stateless. */
public final class UrlText {
    private static final String STRAY_PERCENT = "%(?!\\p{XDigit}{2})";
    private static final Pattern OUTSIDE_PATH = Pattern.compile("[^\\w.~!$&'()*+,;=:@%/-]+|" + STRAY_PERCENT);
    private static final Pattern OUTSIDE_QUERY = Pattern.compile("[^!-~]+|#|" + STRAY_PERCENT);
    private static final Pattern PARENT = Pattern.compile("(?:^|/(?!\\.\\./)[^/{}]+)/\\.\\.(/|$)");

    private UrlText() {}

    public static ValueTemplate path(ValueTemplate path) {
        return encoded(path, OUTSIDE_PATH);
    }

    public static ValueTemplate query(ValueTemplate query) {
        return encoded(query, OUTSIDE_QUERY);
    }

    /** Returns a path with a leading slash and an optional query. */
    public static String target(String text) {
        String[] parts = text.replaceFirst("#.*", "").split("\\?", 2);
        String path = path(ValueTemplate.literal(parts[0].startsWith("/") ? parts[0] : "/" + parts[0]))
                .text();
        return parts.length == 1
                ? path
                : path + "?" + query(ValueTemplate.literal(parts[1])).text();
    }

    /**
     * Removes the empty and the dot segments from a path with Caddy's placeholders, as Caddy does before it matches a
     * path or looks for a file.
     *
     * @throws NoEquivalentException if {@code ..} follows a placeholder
     */
    static String cleaned(String path) {
        String clean = path.replaceAll("/\\.(?=/|$)", "/").replaceAll("//+", "/");
        for (Matcher parent = PARENT.matcher(clean); parent.find(); parent = PARENT.matcher(clean)) {
            clean = parent.replaceFirst("/");
        }
        if ((clean + "/").contains("/../")) {
            throw new NoEquivalentException("Headgate does not resolve .. behind a placeholder.");
        }
        return clean;
    }

    private static ValueTemplate encoded(ValueTemplate template, Pattern illegal) {
        return new ValueTemplate(template.parts().stream()
                .map(part -> part instanceof ValueTemplate.Literal(var text)
                        ? new ValueTemplate.Literal(illegal.matcher(text).replaceAll(found -> escapes(found.group())))
                        : part)
                .toList());
    }

    private static String escapes(String text) {
        return HexFormat.of().withPrefix("%").withUpperCase().formatHex(text.getBytes(UTF_8));
    }
}
