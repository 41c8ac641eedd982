package io.headgate.configuration.tracing.read;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.network.NetworkReader;
import io.headgate.configuration.tracing.RouteTracingConfig;
import io.headgate.configuration.tracing.TracingConfig;
import io.headgate.configuration.tracing.TracingConfig.Incoming;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the key {@code tracing} of the top level, of hosts and of routes. Stateless. */
public final class TracingReader {
    /** Each attribute is encoded for every span or batch. */
    private static final int MAX_ATTRIBUTES = 64;

    private static final TextRule PERCENTAGE = new TextRule(
            Pattern.compile("(100(\\.0{1,4})?|[0-9]{1,2}(\\.[0-9]{1,4})?)%"),
            9,
            "a percentage with up to four decimals, 0%..100%");
    /** A probability, as OpenTelemetry's samplers take it. */
    private static final Pattern FRACTION = Pattern.compile("0|0?\\.[0-9]{1,6}|1(\\.0{1,6})?");

    private static final TextRule NAME =
            new TextRule(Pattern.compile("\\P{Cc}+"), 256, "one line of up to 256 characters");
    private static final TextRule VALUE =
            new TextRule(Pattern.compile("\\P{Cc}*"), 1_024, "one line of up to 1024 characters");

    private TracingReader() {}

    /** Reads the key of the top level. Returns null if it is absent or invalid. */
    public static @Nullable TracingConfig read(YamlSection top, CollectorReader collectors) {
        return top.read(
                TracingConfig.KEY,
                value -> value.isMapping()
                        ? value.object(section -> tracing(section, collectors))
                        : value.error(
                                Kind.TYPE, "not a mapping (expected: {} for the defaults, or { endpoint: URL })"));
    }

    private static TracingConfig tracing(YamlSection section, CollectorReader collectors) {
        var config = new TracingConfig(
                section.at(),
                collectors.read(section),
                section.read("service-name", value -> value.text(NAME)),
                section.read("resource", Map.of(), TracingReader::attributes),
                section.read("sample", TracingReader::sample),
                section.flag("opt-in", false),
                section.word("incoming", Incoming.CONTINUE, Incoming.values()),
                CidrBlock.networks(section.list("trusted-clients", NetworkReader::cidr)));
        if (config.serviceName() != null && config.resource().containsKey("service.name")) {
            section.warn("service-name", "replaces service.name in resource. Remove one of the two.");
        }
        return config;
    }

    /** Reads the key of a host or route. Returns {@code inherited} if it is absent or invalid. */
    public static @Nullable RouteTracingConfig ofRoute(YamlSection section, @Nullable RouteTracingConfig inherited) {
        RouteTracingConfig own = section.read(TracingConfig.KEY, TracingReader::route);
        return own == null ? inherited : own.over(inherited);
    }

    private static @Nullable RouteTracingConfig route(YamlValue value) {
        if (value.node() instanceof Scalar scalar && scalar.kind() == ScalarKind.BOOLEAN) {
            return Boolean.parseBoolean(scalar.text()) ? RouteTracingConfig.ON : RouteTracingConfig.OFF;
        }
        if (!value.isMapping()) {
            return value.wrongType("true, false, or a mapping such as { sample: 10% }");
        }
        return value.object(section -> {
            section.notHere("this key belongs in the top-level tracing", "endpoint", "service-name", "trusted-clients");
            return new RouteTracingConfig(
                    /* isEnabled= */ true,
                    section.read("sample", TracingReader::sample),
                    section.read("incoming", word -> word.word(Incoming.values())),
                    section.read("span-name", name -> name.text(NAME)),
                    section.read("attributes", Map.of(), TracingReader::attributes));
        });
    }

    private static @Nullable Double sample(YamlValue value) {
        if (value.node() instanceof Scalar scalar
                && FRACTION.matcher(scalar.text()).matches()) {
            String percentage = new BigDecimal(scalar.text())
                    .movePointRight(2)
                    .stripTrailingZeros()
                    .toPlainString();
            return value.error(
                    Kind.VALUE,
                    scalar.text() + " is not a percentage. For this fraction of requests, write " + percentage + "%.");
        }
        if (!value.isText()) {
            return value.wrongType(PERCENTAGE.expected());
        }
        String text = value.text(PERCENTAGE);
        return text == null
                ? null
                : new BigDecimal(text.substring(0, text.length() - 1))
                        .movePointLeft(2)
                        .doubleValue();
    }

    private static @Nullable Map<String, String> attributes(YamlValue value) {
        List<Named> entries = value.named();
        if (entries.size() > MAX_ATTRIBUTES) {
            return value.error(Kind.VALUE, entries.size() + " attributes (expected: at most " + MAX_ATTRIBUTES + ")");
        }
        Map<String, String> attributes = new LinkedHashMap<>();
        for (Named entry : entries) {
            String text = entry.value().text(VALUE);
            if (!NAME.accepts(entry.name())) {
                entry.refuseName(Kind.VALUE, YamlValue.shown(entry.name()) + " (expected: " + NAME.expected() + ")");
            } else if (text != null) {
                attributes.put(entry.name(), text);
            }
        }
        return attributes;
    }

    /**
     * Warns about keys that have no effect.
     *
     * @param hasAllHosts false if Kubernetes objects add hosts
     */
    public static void review(YamlSection top, List<Named> entries, List<HostConfig> hosts, boolean hasAllHosts) {
        YamlValue tracing = top.find(TracingConfig.KEY);
        if (tracing == null) {
            entries.forEach(entry -> warnOfUnusedKeys(entry.value()));
            return;
        }
        List<RouteTracingConfig> enabled = hosts.stream()
                .flatMap(host -> host.routes().stream())
                .map(RouteConfig::tracing)
                .filter(route -> route != null && route.isEnabled())
                .toList();
        if (!hasAllHosts || hosts.size() < entries.size()) {
            return;
        }
        YamlValue optIn = tracing.peek("opt-in");
        if (optIn != null && is(optIn, "true") && enabled.isEmpty()) {
            optIn.warning(Kind.UNUSED, "no request is traced. Add tracing: true to a host or route.");
        }
        YamlValue trusted = tracing.peek("trusted-clients");
        if (trusted != null
                && is(tracing.peek("incoming"), Incoming.RESTART.word())
                && enabled.stream().noneMatch(route -> route.incoming() == Incoming.CONTINUE)) {
            trusted.warning(Kind.UNUSED, "has no effect with incoming: restart, which ignores every traceparent");
        }
    }

    private static void warnOfUnusedKeys(YamlValue host) {
        List<YamlValue> places = new ArrayList<>(List.of(host));
        YamlValue routes = host.peek("routes");
        if (routes != null && routes.node() instanceof YamlNode.Sequence) {
            places.addAll(routes.items());
        }
        for (YamlValue place : places) {
            YamlValue own = place.peek(TracingConfig.KEY);
            if (own != null && !is(own, "false")) {
                own.warning(Kind.UNUSED, "has no effect because tracing is not enabled. Add a top-level tracing key.");
            }
        }
    }

    private static boolean is(@Nullable YamlValue value, String word) {
        return value != null
                && value.node() instanceof Scalar scalar
                && scalar.text().equalsIgnoreCase(word);
    }
}
