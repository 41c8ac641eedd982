package io.headgate.configuration.filter.cache;

import io.headgate.configuration.filter.cache.CachePolicy.Credential;
import io.headgate.configuration.filter.cache.CachePolicy.IgnoredHeader;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlNode.Sequence;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the route key {@code cache}. Stateless. */
final class CachePolicyReader {
    private static final DurationBounds LIFETIME = new DurationBounds(Duration.ZERO, Duration.ofDays(3650));
    private static final DurationBounds LOCK_TIMEOUT = new DurationBounds(Duration.ZERO, Duration.ofMinutes(10));

    /** Each request is compared with every item of a list. */
    private static final int MAX_ITEMS = 64;

    private static final Pattern STATUS = Pattern.compile("[1-5][0-9][0-9]");
    private static final Pattern STATUS_CLASS = Pattern.compile("[2-5]xx");
    private static final TextRule PARAMETER = new TextRule(
            Pattern.compile("[!-~&&[^&=#*]]+\\*?|\\*"),
            128,
            "the name of a query parameter such as fbclid, or its start and a star such as utm_*");

    private CachePolicyReader() {}

    static @Nullable CachePolicy read(YamlValue value, RouteScope scope) {
        if (value.isMapping()) {
            return value.object(section -> read(section, scope));
        }
        if (!isBoolean(value)) {
            return value.wrongType("true, off, or a mapping such as { ttl: 10m }");
        }
        return value.isTrue() ? CachePolicy.DEFAULT : null;
    }

    private static CachePolicy read(YamlSection section, RouteScope scope) {
        CachePolicy defaults = CachePolicy.DEFAULT;
        section.notHere("this key belongs in the top-level cache key", "memory", "disk", "max-entry-size");
        return new CachePolicy(
                section.read("ttl", Map.of(), CachePolicyReader::ttls),
                section.read("max-ttl", value -> value.duration(LIFETIME)),
                section.duration("stale-while-revalidate", defaults.staleWhileRevalidate(), LIFETIME),
                section.duration("stale-if-error", defaults.staleIfError(), LIFETIME),
                section.duration("lock-timeout", defaults.lockTimeout(), LOCK_TIMEOUT),
                Set.copyOf(section.list("ignore-headers", value -> value.word(IgnoredHeader.values()))),
                section.read("ignore-query", List.of(), CachePolicyReader::ignoredQuery),
                section.read("key", value -> TemplateConfig.readRouteText(value, scope.match())),
                Set.copyOf(section.list("allow-credentials", value -> value.word(Credential.values()))),
                section.read("credential-headers", List.of(), value -> list(value, CachePolicyReader::headerName)),
                section.read("bypass", List.of(), value -> list(value, item -> bypass(item, scope))));
    }

    private static @Nullable Map<Integer, Duration> ttls(YamlValue value) {
        Map<Integer, Duration> ttls = new HashMap<>();
        if (!value.isMapping()) {
            Duration ttl = value.duration(LIFETIME, ", or a mapping such as { 200: 10m, 404: 1m }");
            if (ttl != null) {
                CachePolicy.PLAIN_TTL_STATUSES.forEach(status -> ttls.put(status, ttl));
            }
            return ttls;
        }
        List<Named> entries = value.named();
        if (entries.isEmpty()) {
            return value.wrong("at least one status, such as { 200: 10m }");
        }
        for (Named entry : entries) {
            Duration ttl = entry.value().duration(LIFETIME);
            if (isStatusKey(entry) && ttl != null) {
                add(entry.name(), ttl, ttls);
            }
        }
        return ttls;
    }

    private static boolean isStatusKey(Named entry) {
        String name = entry.name();
        boolean isStatus = STATUS.matcher(name).matches();
        if (isStatus && !CachePolicy.takesTtl(Integer.parseInt(name))) {
            entry.refuseName(Kind.VALUE, name + " responses are never stored (expected: 200..599, except 206 and 304)");
            return false;
        }
        if (!isStatus && !name.equals("any") && !STATUS_CLASS.matcher(name).matches()) {
            entry.refuseName(
                    Kind.VALUE, YamlValue.shown(name) + " (expected: a status in 200..599, 2xx, 3xx, 4xx, 5xx or any)");
            return false;
        }
        return true;
    }

    /** A status takes precedence over its class, in whichever order they are written. */
    private static void add(String key, Duration ttl, Map<Integer, Duration> ttls) {
        if (key.endsWith("xx")) {
            int first = (key.charAt(0) - '0') * 100;
            IntStream.range(first, first + 100)
                    .filter(CachePolicy::takesTtl)
                    .forEach(status -> ttls.putIfAbsent(status, ttl));
        } else {
            ttls.put(key.equals("any") ? CachePolicy.ANY_STATUS : Integer.parseInt(key), ttl);
        }
    }

    private static @Nullable List<String> ignoredQuery(YamlValue value) {
        if (isBoolean(value)) {
            return Boolean.TRUE.equals(value.flag()) ? List.of("*") : List.of();
        }
        return value.node() instanceof Sequence
                ? list(value, item -> item.text(PARAMETER))
                : value.wrongType("true, false, or a list such as [utm_*, fbclid]");
    }

    private static @Nullable String headerName(YamlValue value) {
        String name = value.text(TextRule.TOKEN);
        if (name != null && name.contains("*")) {
            return value.wrong("a whole header name without *, such as x-api-key");
        }
        return name == null ? null : name.toLowerCase(Locale.ROOT);
    }

    private static @Nullable MatchConfig bypass(YamlValue value, RouteScope scope) {
        MatchConfig match = scope.condition(value);
        return match != null && match.usesMark()
                ? value.error(Kind.CONFLICT, "bypass cannot test mark. Set cache: off in the route that has the mark.")
                : match;
    }

    private static <T> @Nullable List<T> list(YamlValue value, YamlValue.Reader<YamlValue, T> reader) {
        if (value.node() instanceof Sequence(var _, var items) && items.size() > MAX_ITEMS) {
            return value.error(Kind.VALUE, items.size() + " items (expected: at most " + MAX_ITEMS + ")");
        }
        return value.list(reader);
    }

    private static boolean isBoolean(YamlValue value) {
        return value.node() instanceof Scalar scalar && scalar.kind() == ScalarKind.BOOLEAN;
    }
}
