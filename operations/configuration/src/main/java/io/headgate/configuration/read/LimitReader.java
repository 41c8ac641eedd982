package io.headgate.configuration.read;

import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RateLimitConfig.Away;
import io.headgate.configuration.model.RateLimitConfig.Fields;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Missing;
import io.headgate.configuration.model.RateLimitConfig.Per;
import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.configuration.model.RateLimitConfig.Scope;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads one rate limit or concurrency limit from the configuration. */
final class LimitReader {
    private static final String RATE_EXPECTED =
            "a rate such as 100/s, 30/m, 1000/h or 1/d, with a number in 1..10000000";
    private static final TextRule RATE = new TextRule(Pattern.compile("([0-9]{1,8})/([smhd])"), 10, RATE_EXPECTED);

    private static final List<String> WORDS =
            List.of("client", "host", "route", "all", "header:NAME", "cookie:NAME", "path:/TEMPLATE");
    private static final String KEY_EXPECTED = "one of " + String.join(", ", WORDS);
    private static final TextRule KEY = new TextRule(TextRule.ANY.pattern(), 1_024, KEY_EXPECTED);

    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9._~!$&'()*+,;=:@%-]+");
    private static final Pattern NAMED_SEGMENT = Pattern.compile("\\{[A-Za-z0-9_-]{1,63}}");
    private static final String TEMPLATE_EXPECTED =
            "a template with at least one name in braces, such as path:/users/{user}";

    /** As long as anything a client sends; longer ones could not be meant. */
    static final TextRule OVERRIDDEN =
            new TextRule(Pattern.compile("[!-~]([ -~]*[!-~])?"), 1_024, "printable ASCII without surrounding spaces");

    /** In percent: enough that nobody takes the service for down. */
    static final int DEFAULT_MIN_SHARE = 5;

    private LimitReader() {}

    static @Nullable NamedLimit read(Named entry) {
        return entry.value()
                .object(section -> section.has("concurrency")
                        ? ConcurrencyLimitReader.read(section, entry)
                        : byRate(section, entry));
    }

    private static @Nullable RateLimitConfig byRate(YamlSection section, Named entry) {
        Quota quota = quota(section);
        List<KeyPart> key = section.read("key", List.of(new KeyPart.Client()), LimitReader::key);
        var missing = section.word("missing", Missing.SHARED, Missing.values());
        var scope = section.word("scope", Scope.NODE, Scope.values());
        var away = section.word("away", Away.LAST, Away.values());
        if (scope == Scope.NODE && section.has("away")) {
            section.warn("away", "has no effect on a per-node limit. Remove it, or set scope: global.");
        }
        var overrides = section.read("overrides", Map.<String, Quota>of(), value -> overrides(value, key));
        var exempt = section.list("exempt", AddressReader::cidr);
        var count = section.list("count", value -> value.integer(RateLimitConfig.STATUS));
        var ban = section.read("ban", value -> value.duration(RateLimitConfig.BAN));
        boolean isShadow = section.flag("shadow", /* otherwise= */ false);
        var fields = section.word("fields", Fields.RATELIMIT, Fields.values());
        Duration maxWait = maxWait(section);
        int maxWaiting = maxWaiting(section);
        int minShare = section.percent("min-share", DEFAULT_MIN_SHARE);
        section.conflict("retry-after", "applies only to concurrency limits, and cannot be combined with rate");
        int keys = section.integer("keys", RateLimitConfig.DEFAULT_KEYS, RateLimitConfig.KEYS);
        if (!maxWait.isZero() && ban != null) {
            section.conflict("max-wait", "cannot be combined with ban. Remove one of the two.");
        }
        return quota == null
                ? null
                : new RateLimitConfig(
                        entry.keyAt(),
                        entry.name(),
                        quota,
                        key,
                        missing,
                        scope,
                        away,
                        overrides,
                        exempt,
                        Set.copyOf(count),
                        ban,
                        isShadow,
                        fields,
                        maxWait,
                        maxWaiting,
                        keys,
                        minShare);
    }

    static Duration maxWait(YamlSection section) {
        return section.read(
                "max-wait",
                Duration.ZERO,
                value -> value.isWord("0s") ? Duration.ZERO : value.duration(RateLimitConfig.MAX_WAIT));
    }

    static int maxWaiting(YamlSection section) {
        return section.integer("max-waiting", RateLimitConfig.DEFAULT_MAX_WAITING, RateLimitConfig.MAX_WAITING);
    }

    /** By default as many as come back in a second may come at once. */
    private static @Nullable Quota quota(YamlSection section) {
        Matcher rate = section.require("rate", LimitReader::rate);
        Integer burst = section.read("burst", value -> value.integer(Quota.RANGE));
        if (rate == null) {
            return null;
        }
        Per per = per(rate.group(2).charAt(0));
        int requests = Integer.parseInt(rate.group(1));
        int defaultBurst = Math.max(1, requests / per.seconds());
        if (!section.has("burst") && defaultBurst < requests) {
            section.warn(
                    "rate",
                    rate.group() + " has a default burst of " + defaultBurst + ", so only " + defaultBurst
                            + " of these requests may come at once. Add \"burst: " + requests
                            + "\" to allow all at once, or \"burst: " + defaultBurst + "\" to keep the default");
        }
        return new Quota(requests, per, burst == null ? defaultBurst : burst);
    }

    private static @Nullable Matcher rate(YamlValue value) {
        String text = value.isText() ? value.text(RATE) : value.wrongType(RATE_EXPECTED);
        if (text == null) {
            return null;
        }
        Matcher rate = RATE.pattern().matcher(text);
        return rate.matches() && Quota.RANGE.contains(Long.parseLong(rate.group(1)))
                ? rate
                : value.wrong(RATE_EXPECTED);
    }

    private static Per per(char letter) {
        for (Per per : Per.values()) {
            if (per.letter() == letter) {
                return per;
            }
        }
        throw new IllegalArgumentException("per " + letter);
    }

    private static @Nullable List<KeyPart> key(YamlValue value) {
        if (value.isScalar()) {
            KeyPart part = part(value);
            return part == null ? null : List.of(part);
        }
        List<KeyPart> parts = value.list(LimitReader::part);
        return value.isEmptyList() ? value.wrong("at least one key part") : parts;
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
            case "header:" -> named(rest, value, name -> new KeyPart.Header(name.toLowerCase(Locale.ROOT)));
            case "cookie:" -> named(rest, value, KeyPart.Cookie::new);
            case "path:" -> template(rest, value);
            default -> value.wrong(WORDS, KEY_EXPECTED);
        };
    }

    private static @Nullable KeyPart named(String name, YamlValue value, Function<String, KeyPart> part) {
        return TextRule.TOKEN.accepts(name)
                ? part.apply(name)
                : value.wrong("a name after the colon: " + TextRule.TOKEN.expected());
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

    private static @Nullable Map<String, Quota> overrides(YamlValue value, List<KeyPart> key) {
        if (key.size() > 1) {
            return value.error(Kind.CONFLICT, "requires a key with a single part, but this limit's key has several");
        }
        Map<String, Quota> overrides = new LinkedHashMap<>();
        for (Named entry : value.named()) {
            if (!OVERRIDDEN.accepts(entry.name())) {
                entry.refuseName(
                        Kind.VALUE, YamlValue.shown(entry.name()) + " (expected: " + OVERRIDDEN.expected() + ")");
            } else if (key.getFirst() instanceof KeyPart.Client && AddressReader.unbracketed(entry.name()) == null) {
                entry.refuseName(
                        Kind.VALUE,
                        YamlValue.shown(entry.name()) + " (expected: a client IP address, such as 192.0.2.10)");
            } else if (key.getFirst() instanceof KeyPart.Route && !entry.name().contains("/")) {
                entry.warnOfName(
                        Kind.VALUE,
                        YamlValue.shown(entry.name()) + " matches no route (expected: HOST/ROUTE, such as"
                                + " \"api.example.com/" + entry.name() + "\")");
            }
            Quota quota = entry.value().object(LimitReader::quota);
            if (quota != null) {
                overrides.put(entry.name(), quota);
            }
        }
        return overrides;
    }
}
