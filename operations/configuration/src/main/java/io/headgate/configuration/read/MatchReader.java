package io.headgate.configuration.read;

import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.FieldMatch;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.configuration.model.MatchConfig.ValueMatch;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.http.PathNormalizer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a route's match conditions from the configuration. */
final class MatchReader {

    private static final TextRule QUERY_NAME =
            new TextRule(TextRule.FIELD_VALUE.pattern(), 128, "printable ASCII, at most 128 characters");

    private MatchReader() {}

    static MatchConfig match(YamlSection section) {
        return new MatchConfig(
                section.read("path", PathMatch.Prefix.ROOT, MatchReader::path),
                Set.copyOf(section.list("method", value -> value.text(TextRule.METHOD))),
                section.read("headers", List.<FieldMatch>of(), value -> fields(value, TextRule.TOKEN, true)),
                section.read("query", List.<FieldMatch>of(), value -> fields(value, QUERY_NAME, false)));
    }

    private static @Nullable PathMatch path(YamlValue value) {
        if (!value.isMapping()) {
            String prefix = comparedPath(value);
            return prefix == null ? null : new PathMatch.Prefix(prefix);
        }
        return value.object(section -> {
            String kind = section.exactlyOne("prefix", "exact", "regex");
            String text = kind == null
                    ? null
                    : section.read(kind, kind.equals("regex") ? RegexReader::regex : MatchReader::comparedPath);
            if (kind == null || text == null) {
                return null;
            }
            return switch (kind) {
                case "prefix" -> new PathMatch.Prefix(text);
                case "exact" -> new PathMatch.Exact(text);
                default -> new PathMatch.Regex(text);
            };
        });
    }

    /** A path as requests are after normalisation: any other would never match. */
    private static @Nullable String comparedPath(YamlValue value) {
        String path = RedirectReader.plainPath(value);
        if (path == null) {
            return null;
        }
        byte[] octets = path.getBytes(StandardCharsets.US_ASCII);
        return PathNormalizer.isNormal(octets, 0, octets.length)
                ? path
                : value.wrong("a normalised path, with %XX escapes in upper case and only where needed");
    }

    private static @Nullable List<FieldMatch> fields(YamlValue value, TextRule rule, boolean ignoreCase) {
        List<Named> entries = value.named();
        List<FieldMatch> matches = new ArrayList<>(entries.size());
        Set<String> seen = new HashSet<>();
        for (Named entry : entries) {
            String name = ignoreCase ? entry.name().toLowerCase(Locale.ROOT) : entry.name();
            if (!rule.accepts(name) || name.isEmpty()) {
                entry.refuseName(Kind.VALUE, YamlValue.shown(name) + " (expected: " + rule.expected() + ")");
            } else if (!seen.add(name)) {
                entry.refuseName(Kind.DUPLICATE, name + " is listed twice");
            }
            ValueMatch match = valueMatch(entry.value());
            if (match != null) {
                matches.add(new FieldMatch(name, match));
            }
        }
        return matches;
    }

    private static @Nullable ValueMatch valueMatch(YamlValue value) {
        if (!value.isMapping()) {
            String exact = value.text(TextRule.FIELD_VALUE);
            return exact == null ? null : new ValueMatch.Exact(exact);
        }
        return value.object(section -> {
            String kind = section.exactlyOne("regex", "present");
            if (kind == null) {
                return null;
            }
            if (kind.equals("present")) {
                return section.read("present", present -> present.isTrue() ? new ValueMatch.Present() : null);
            }
            String pattern = section.read("regex", RegexReader::regex);
            return pattern == null ? null : new ValueMatch.Regex(pattern);
        });
    }
}
