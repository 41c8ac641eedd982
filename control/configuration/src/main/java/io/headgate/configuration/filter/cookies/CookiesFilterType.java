package io.headgate.configuration.filter.cookies;

import io.headgate.configuration.filter.cookies.CookieRules.Edit;
import io.headgate.configuration.filter.cookies.CookieRules.Rule;
import io.headgate.configuration.filter.spi.CounterColumn;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.telemetry.StatusColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the route key {@code cookies}: its reader, schema, filter, status and metrics. */
public final class CookiesFilterType implements RouteFilterType<CookieRules> {
    private static final String SECURE = "Secure";
    private static final String SAME_SITE = "SameSite";

    public static final TextRule PATH = new TextRule(
            Pattern.compile("/[!-~&&[^;]]*"), 1_024, "a path that begins with '/', without spaces or semicolons");
    public static final TextRule DOMAIN =
            new TextRule(Pattern.compile("\\.?[A-Za-z0-9_-][A-Za-z0-9_.-]*"), 254, "a DNS name such as example.com");

    @Override
    public String key() {
        return "cookies";
    }

    @Override
    public Class<CookieRules> settingsType() {
        return CookieRules.class;
    }

    @Override
    public HttpFilter compile(CookieRules rules) {
        return new CookiesFilter(rules);
    }

    @Override
    public @Nullable CookieRules read(YamlValue value, RouteScope scope) {
        if (value.isEmptyList()) {
            return value.wrong("at least one rule");
        }
        List<Rule> rules = value.list(item -> item.object(CookiesFilterType::rule));
        if (rules == null) {
            return null;
        }
        if (rules.stream().anyMatch(rule -> lacksSecure(rule, rules))) {
            value.warning(
                    Kind.CONFLICT,
                    "browsers reject a cookie with SameSite=None unless it is also Secure. Add secure: true to the"
                            + " rule with same-site: none.");
        }
        return new CookieRules(rules);
    }

    private static boolean lacksSecure(Rule rule, List<Rule> all) {
        return rule.edits().contains(new Edit.Put(SAME_SITE, "None"))
                && all.stream()
                        .filter(other -> other.appliesTo(rule.name()))
                        .noneMatch(other -> other.edits().contains(new Edit.Put(SECURE, /* value= */ null)));
    }

    private static Rule rule(YamlSection section) {
        String name = section.read("name", CookieRules.ANY_NAME, CookiesFilterType::name);
        List<Edit> edits = new ArrayList<>();
        for (EditKey key : EditKey.values()) {
            Edit edit = section.read(key.word, value -> edit(key, value));
            if (edit != null) {
                edits.add(edit);
            }
        }
        String[] keys = Stream.of(EditKey.values()).map(key -> key.word).toArray(String[]::new);
        if (Stream.of(keys).noneMatch(section::has)) {
            section.missingOneOf(keys);
        }
        return new Rule(name, edits);
    }

    /** The keys of a rule that edit an attribute, in the order in which missing attributes are appended. */
    private enum EditKey {
        PATH("path", SetCookieLine.PATH),
        DOMAIN("domain", SetCookieLine.DOMAIN),
        SECURE("secure", CookiesFilterType.SECURE),
        HTTP_ONLY("http-only", "HttpOnly"),
        SAME_SITE("same-site", CookiesFilterType.SAME_SITE);

        private final String word;
        private final String attribute;

        EditKey(String word, String attribute) {
            this.word = word;
            this.attribute = attribute;
        }
    }

    private static @Nullable String name(YamlValue value) {
        String name = value.text(TextRule.TOKEN);
        return name != null && name.length() > 1 && name.contains(CookieRules.ANY_NAME)
                ? value.wrong("a whole cookie name, or * alone")
                : name;
    }

    private static @Nullable Edit edit(EditKey key, YamlValue value) {
        if (value.node() instanceof Scalar scalar
                && scalar.kind() == ScalarKind.BOOLEAN
                && Boolean.FALSE.equals(value.flag())) {
            return new Edit.Remove(key.attribute);
        }
        return switch (key) {
            case PATH ->
                value.isMapping() ? replacement(value, PATH, Edit.ReplacePath::new) : put(key, value.text(PATH));
            case DOMAIN ->
                value.isMapping()
                        ? replacement(value, DOMAIN, (from, to) -> new Edit.ReplaceDomain(undotted(from), undotted(to)))
                        : put(key, value.text(DOMAIN));
            case SECURE, HTTP_ONLY -> value.isTrue() ? new Edit.Put(key.attribute, /* value= */ null) : null;
            case SAME_SITE ->
                put(key, value.oneOf(List.of("Strict", "Lax", "None"), word -> word.toLowerCase(Locale.ROOT)));
        };
    }

    private static @Nullable Edit put(EditKey key, @Nullable String value) {
        return value == null ? null : new Edit.Put(key.attribute, value);
    }

    private static @Nullable Edit replacement(YamlValue value, TextRule rule, BiFunction<String, String, Edit> create) {
        return value.object(section -> {
            String from = section.require("from", text -> text.text(rule));
            String to = section.require("to", text -> text.text(rule));
            return from == null || to == null ? null : create.apply(from, to);
        });
    }

    private static String undotted(String domain) {
        return domain.startsWith(".") ? domain.substring(1) : domain;
    }

    @Override
    public String schema() {
        return """
                {
                  "description": "Edits the attributes of Set-Cookie. Every rule for a cookie's name applies.",
                  "type": "array",
                  "minItems": 1,
                  "items": {
                    "title": "hosts.PATTERN.routes[].cookies[]",
                    "description": "The edits of one cookie, or of all. false removes an attribute.",
                    "type": "object",
                    "additionalProperties": false,
                    "anyOf": [
                      { "required": ["path"] }, { "required": ["domain"] }, { "required": ["secure"] },
                      { "required": ["http-only"] }, { "required": ["same-site"] }
                    ],
                    "properties": {
                      "name": { "description": "The cookie's name, or * for all.", "default": "*", "type": "string" },
                      "path": {
                        "description": "The Path to set, or from and to, which replace a prefix of it.",
                        "type": ["string", "object", "boolean"], "not": { "const": true },
                        "required": ["from", "to"], "maxProperties": 2, "additionalProperties": { "type": "string" }
                      },
                      "domain": {
                        "description": "The Domain to set, or from and to, which replace one domain by another.",
                        "type": ["string", "object", "boolean"], "not": { "const": true },
                        "required": ["from", "to"], "maxProperties": 2, "additionalProperties": { "type": "string" }
                      },
                      "secure": { "description": "Adds or removes Secure.", "type": "boolean" },
                      "http-only": { "description": "Adds or removes HttpOnly.", "type": "boolean" },
                      "same-site": {
                        "description": "Sets or removes SameSite.", "enum": ["strict", "lax", "none", false]
                      }
                    }
                  }
                }
                """;
    }

    @Override
    public List<StatusColumn<FilterRow>> columns() {
        return List.of(CounterColumn.of(
                CookiesFilter.Counter.EDITED,
                "edited",
                "Responses in which a rule changed a cookie.",
                "headgate_cookies_edited_total",
                "EDITED"));
    }
}
