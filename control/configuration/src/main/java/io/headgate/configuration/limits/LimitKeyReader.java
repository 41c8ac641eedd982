package io.headgate.configuration.limits;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Missing;
import io.headgate.configuration.model.RateLimitConfig.Plans;
import io.headgate.configuration.network.NetworkReader;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.configuration.yaml.YamlValue.Reader;
import io.headgate.proxy.template.Template;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the settings that tell the clients of a limit apart, for all kinds of limits. Stateless. */
public final class LimitKeyReader {
    private static final List<String> WORDS = List.of(
            "client",
            "host",
            "route",
            "all",
            "header:NAME",
            "cookie:NAME",
            "query:NAME",
            "path:/TEMPLATE",
            "user",
            "claim:NAME",
            "map:NAME");
    private static final String KEY_EXPECTED = "one of " + String.join(", ", WORDS);
    private static final TextRule KEY = new TextRule(TextRule.ANY.pattern(), 1_024, KEY_EXPECTED);

    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9._~!$&'()*+,;=:@%-]+");
    private static final Pattern NAMED_SEGMENT = Pattern.compile("\\{[A-Za-z0-9_-]{1,63}}");
    private static final String TEMPLATE_EXPECTED =
            "a template with at least one name in braces, such as path:/users/{user}";

    /** The value of a key, as a configuration names it. */
    public static final TextRule VALUE =
            new TextRule(Pattern.compile("[!-~]([ -~]*[!-~])?"), 1_024, "printable ASCII without surrounding spaces");

    private static final TextRule OVERRIDDEN =
            new TextRule(Pattern.compile("(?! )\\P{Cc}+(?<! )"), 1_024, "printable text without surrounding spaces");

    private static final TextRule PARAMETER =
            new TextRule(Pattern.compile("[A-Za-z0-9._~$-]+"), 128, "up to 128 letters, digits and ._~$-");
    private static final TextRule CLAIM =
            new TextRule(Pattern.compile("[!-~]+"), 256, "up to 256 printable ASCII characters without spaces");

    /** Each plan of a rate limit has its own table of keys. */
    private static final int MAX_PLANS = 32;

    private LimitKeyReader() {}

    static List<KeyPart> key(YamlSection section) {
        return section.read("key", List.of(new KeyPart.Client()), LimitKeyReader::parts);
    }

    static Missing missing(YamlSection section) {
        return section.word("missing", Missing.SHARED, Missing.values());
    }

    static List<CidrBlock> exempt(YamlSection section) {
        return section.list("exempt", NetworkReader::cidr);
    }

    /** Reads {@code overrides}, each of them with {@code reader}. */
    static <T> Map<String, T> overrides(YamlSection section, List<KeyPart> key, Reader<YamlSection, T> reader) {
        return section.read("overrides", Map.<String, T>of(), value -> overrideEntries(value, key, reader));
    }

    /** Reads {@code plan} and {@code plans}, each of the latter with {@code reader}. Returns null if there are none. */
    static <T> @Nullable Plans<T> plans(YamlSection section, Reader<YamlSection, T> reader) {
        if (!section.has("plans")) {
            section.conflict("plan", "requires plans, from which it selects one");
            return null;
        }
        KeyPart selector = section.require("plan", LimitKeyReader::selector);
        Map<String, T> plans = section.read("plans", value -> planEntries(value, reader));
        return selector == null || plans == null ? null : new Plans<>(selector, plans);
    }

    private static @Nullable KeyPart selector(YamlValue value) {
        KeyPart part = part(value);
        return part instanceof KeyPart.Client || part instanceof KeyPart.Route || part instanceof KeyPart.All
                ? value.wrong("a part of the request that names a plan, such as claim:tier")
                : part;
    }

    private static <T> @Nullable Map<String, T> planEntries(YamlValue value, Reader<YamlSection, T> reader) {
        List<Named> entries = value.named();
        if (value.isMapping() && (entries.isEmpty() || entries.size() > MAX_PLANS)) {
            return value.error(Kind.VALUE, entries.size() + " plans (expected: 1.." + MAX_PLANS + ")");
        }
        Map<String, T> plans = new LinkedHashMap<>();
        for (Named entry : entries) {
            if (!TextRule.NAME.accepts(entry.name())) {
                entry.refuseName(
                        Kind.VALUE, YamlValue.shown(entry.name()) + " (expected: " + TextRule.NAME.expected() + ")");
            }
            T plan = entry.value().object(reader);
            if (plan != null) {
                plans.put(entry.name(), plan);
            }
        }
        return plans;
    }

    private static @Nullable List<KeyPart> parts(YamlValue value) {
        if (value.isScalar()) {
            KeyPart part = part(value);
            return part == null ? null : List.of(part);
        }
        List<KeyPart> parts = value.list(LimitKeyReader::part);
        if (value.isEmptyList()) {
            return value.wrong("at least one key part");
        }
        // The list leaves out invalid parts, which have been reported.
        return parts == null || parts.isEmpty() ? null : parts;
    }

    private static @Nullable KeyPart part(YamlValue value) {
        String text = value.text(KEY);
        if (text == null) {
            return null;
        }
        int colon = text.indexOf(':');
        String rest = text.substring(colon + 1);
        return switch (colon < 0 ? text : text.substring(0, colon + 1)) {
            case "client" -> new KeyPart.Client();
            case "host" -> new KeyPart.Host();
            case "route" -> new KeyPart.Route();
            case "all" -> new KeyPart.All();
            case "header:" ->
                named(rest, TextRule.TOKEN, value, name -> new KeyPart.Header(name.toLowerCase(Locale.ROOT)));
            case "cookie:" -> named(rest, TextRule.TOKEN, value, KeyPart.Cookie::new);
            case "query:" -> named(rest, PARAMETER, value, KeyPart.Query::new);
            case "user" -> new KeyPart.User();
            case "claim:" -> named(rest, CLAIM, value, KeyPart.Claim::new);
            case "map:" ->
                TextRule.NAME.accepts(rest) ? mapped(rest, value) : value.wrong("the name of a map after the colon");
            case "path:" -> template(rest, value);
            default -> value.wrong(WORDS, KEY_EXPECTED);
        };
    }

    private static @Nullable KeyPart named(
            String name, TextRule rule, YamlValue value, Function<String, KeyPart> part) {
        return rule.accepts(name) ? part.apply(name) : value.wrong("a name after the colon: " + rule.expected());
    }

    private static @Nullable KeyPart mapped(String name, YamlValue value) {
        Template template = TemplateConfig.readMapName(name, value);
        return template == null ? null : new KeyPart.Mapped(name, template);
    }

    private static @Nullable KeyPart template(String text, YamlValue value) {
        List<String> segments = new ArrayList<>();
        boolean hasName = false;
        for (String segment : text.startsWith("/") ? text.substring(1).split("/", -1) : new String[] {""}) {
            boolean isName = NAMED_SEGMENT.matcher(segment).matches();
            if (!isName && !SEGMENT.matcher(segment).matches()) {
                return value.wrong(TEMPLATE_EXPECTED);
            }
            hasName |= isName;
            segments.add(isName ? "" : segment);
        }
        return hasName ? new KeyPart.Path(segments) : value.wrong(TEMPLATE_EXPECTED);
    }

    private static <T> @Nullable Map<String, T> overrideEntries(
            YamlValue value, List<KeyPart> key, Reader<YamlSection, T> reader) {
        if (key.size() > 1) {
            return value.error(Kind.CONFLICT, "requires a key with a single part, but this limit's key has several");
        }
        Map<String, T> overrides = new LinkedHashMap<>();
        for (Named entry : value.named()) {
            if (!OVERRIDDEN.accepts(entry.name())) {
                entry.refuseName(
                        Kind.VALUE, YamlValue.shown(entry.name()) + " (expected: " + OVERRIDDEN.expected() + ")");
            } else if (key.getFirst() instanceof KeyPart.Client && NetworkReader.address(entry.name()) == null) {
                entry.refuseName(
                        Kind.VALUE,
                        YamlValue.shown(entry.name()) + " (expected: a client IP address, such as 192.0.2.10)");
            } else if (key.getFirst() instanceof KeyPart.Route && !entry.name().contains("/")) {
                entry.warnOfName(
                        Kind.VALUE,
                        YamlValue.shown(entry.name()) + " matches no route (expected: HOST/ROUTE, such as"
                                + " \"api.example.com/" + entry.name() + "\")");
            }
            T override = entry.value().object(reader);
            if (override != null) {
                overrides.put(entry.name(), override);
            }
        }
        return overrides;
    }
}
