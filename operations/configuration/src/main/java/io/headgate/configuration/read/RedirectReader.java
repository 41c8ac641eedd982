package io.headgate.configuration.read;

import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.PathRewriteConfig;
import io.headgate.configuration.model.RedirectConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads redirects from the configuration, and the path and host settings that redirects and rewrites share. */
final class RedirectReader {

    private static final List<String> PARTS = List.of("scheme", "host", "port", "path", "prefix");

    private RedirectReader() {}

    static @Nullable RedirectConfig redirect(YamlValue value, boolean byPrefix) {
        return value.object(section -> {
            int status = section.read(
                    "status",
                    (Integer) RedirectConfig.DEFAULT_STATUS,
                    number -> number.oneOfNumbers(RedirectConfig.STATUSES));
            PARTS.forEach(section::has);
            if (section.has("location")) {
                PARTS.forEach(
                        part -> section.conflict(part, "cannot be combined with location, which sets the whole URL"));
                String location = section.read("location", RedirectReader::location);
                return location == null ? null : new RedirectConfig.ToLocation(status, location);
            }
            return replacing(section, status, byPrefix);
        });
    }

    private static @Nullable RedirectConfig replacing(YamlSection section, int status, boolean byPrefix) {
        var scheme = section.read("scheme", value -> value.word(RedirectConfig.Scheme.values()));
        var host = host(section);
        var port = section.read("port", value -> value.integer(EndpointAddress.PORT));
        var path = path(section, byPrefix);
        if (scheme != null || host != null || port != null || path != null) {
            return new RedirectConfig.Replacing(status, scheme, host, port, path);
        }
        if (PARTS.stream().noneMatch(section::has)) {
            section.missingOneOf("location", "scheme", "host", "port", "path", "prefix");
        }
        return null;
    }

    private static @Nullable String location(YamlValue value) {
        String expected = "an absolute http or https URL, or a path with a leading slash";
        String location = value.text(new TextRule(TextRule.FIELD_VALUE.pattern(), 2_048, expected));
        if (location == null) {
            return null;
        }
        try {
            var uri = new URI(location);
            String scheme = uri.getScheme();
            boolean absolute = uri.getHost() != null && ("http".equals(scheme) || "https".equals(scheme));
            boolean path = !uri.isAbsolute() && location.startsWith("/") && !location.startsWith("//");
            return absolute || path ? location : value.wrong(expected);
        } catch (URISyntaxException e) {
            return value.errorAtCharacter(
                    Math.max(0, e.getIndex()),
                    Kind.VALUE,
                    value.shown() + ": " + e.getReason() + " (expected: " + expected + ")");
        }
    }

    /** {@code path} or {@code prefix}; null when neither is there. */
    static @Nullable PathRewriteConfig path(YamlSection section, boolean byPrefix) {
        String whole = section.read("path", RedirectReader::plainPath);
        String prefix = section.read("prefix", RedirectReader::plainPath);
        if (section.has("path")) {
            section.conflict("prefix", "cannot be combined with path (expected: only one of path, prefix)");
        }
        if (!byPrefix) {
            section.conflict(
                    "prefix", "requires a route that matches a path prefix. Use path to replace the whole path.");
        }
        if (whole != null) {
            return new PathRewriteConfig.Whole(whole);
        }
        return prefix == null ? null : new PathRewriteConfig.Prefix(prefix);
    }

    static @Nullable String host(YamlSection section) {
        String host = section.read("host", value -> value.text(TextRule.HOST));
        return host == null ? null : host.toLowerCase(Locale.ROOT);
    }

    /** A path in the form in which requests are compared. */
    static @Nullable String plainPath(YamlValue value) {
        String path = value.text(TextRule.PATH);
        return path == null || TextRule.normal(path) ? path : value.wrong("a path without empty, . or .. segments");
    }
}
