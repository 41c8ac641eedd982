package io.headgate.configuration.filter.auth;

import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.PoolConfig.Protocol;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.template.DeclaredMaps;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks authenticators against the rest of a configuration. Each {@link Named} is an object as written. */
public final class AuthValidator {
    private static final Pattern HEADER_VARIABLE = Pattern.compile("\\$\\{header\\.([^}]+)}");
    private static final Pattern HEADER_KEY = Pattern.compile("^header:(.+)");
    private static final Pattern MAP_KEY = Pattern.compile("^map:([^$]+)$");

    /** An authenticator may replace these, but what the client sends in them is no claim of an identity. */
    private static final Set<String> CREDENTIALS = Set.of("authorization", "cookie");

    private AuthValidator() {}

    /** Rejects the pools that cannot take an authenticator's requests. */
    public static void validatePools(List<Named> entries, List<AuthenticatorConfig> all, List<PoolConfig> pools) {
        Set<String> cgi = pools.stream()
                .filter(pool -> pool.protocol() == Protocol.FASTCGI || pool.protocol() == Protocol.UWSGI)
                .map(PoolConfig::name)
                .collect(Collectors.toSet());
        Map<String, YamlValue> written = byName(entries);
        for (AuthenticatorConfig authenticator : all) {
            YamlValue value = written.get(authenticator.name());
            for (String pool : authenticator.pools()) {
                if (value != null && cgi.contains(pool)) {
                    value.error(Kind.CONFLICT, "pool " + pool + " must have protocol http1 or http2");
                }
            }
        }
    }

    /** Rejects the templates and limit keys that read an identity header, because they would get the client's. */
    public static void validateHeaderUses(
            List<AuthenticatorConfig> all, List<Named> hostEntries, List<HostConfig> hosts, List<Named> limitEntries) {
        if (all.isEmpty()) {
            return;
        }
        var scope = IdentityHeaderScope.of(all, hosts);
        Map<SourcePosition, YamlValue> writtenHosts = new HashMap<>();
        hostEntries.forEach(entry -> writtenHosts.put(entry.keyAt(), entry.value()));
        Map<String, Set<String>> byLimit = new HashMap<>();
        for (HostConfig host : hosts) {
            Set<String> ofHost = new HashSet<>();
            for (RouteConfig route : host.routes()) {
                Set<String> ofRoute = scope.headersOf(route);
                ofHost.addAll(ofRoute);
                route.limits()
                        .forEach(limit -> byLimit.computeIfAbsent(limit, _ -> new HashSet<>())
                                .addAll(ofRoute));
            }
            YamlValue written = writtenHosts.get(host.source());
            if (written != null && !ofHost.isEmpty()) {
                reject(written, Set.of("template"), HEADER_VARIABLE, ofHost, "${auth.user} or ${auth.claim.NAME}");
            }
        }
        for (Named limit : limitEntries) {
            Set<String> headers = byLimit.getOrDefault(limit.name(), Set.of());
            reject(limit.value(), Set.of("key", "plan"), HEADER_KEY, headers, "user or claim:NAME");
            reject(limit.value(), Set.of("key", "plan"), HEADER_VARIABLE, headers, "user or claim:NAME");
        }
    }

    private static void reject(YamlValue object, Set<String> keys, Pattern use, Set<String> headers, String instead) {
        forEachScalar(
                object,
                /* key= */ "",
                (key, value) -> {
                    if (!keys.contains(key) || !(value.node() instanceof YamlNode.Scalar scalar)) {
                        return;
                    }
                    Matcher found = use.matcher(DeclaredMaps.variablesOf(
                            MAP_KEY.matcher(scalar.text()).replaceFirst("\\${map.$1}")));
                    while (found.find()) {
                        String header = found.group(1).toLowerCase(Locale.ROOT);
                        if (headers.contains(header) && !CREDENTIALS.contains(header)) {
                            value.error(
                                    Kind.CONFLICT,
                                    "reads the client's " + header
                                            + ", which any client can forge, and not the one that"
                                            + " authentication sets. Use " + instead + ".");
                        }
                    }
                });
    }

    /** Visits each scalar with the key whose value is that scalar, or the list that contains it. */
    private static void forEachScalar(YamlValue value, String key, BiConsumer<String, YamlValue> visitor) {
        switch (value.node()) {
            case YamlNode.Scalar _ -> visitor.accept(key, value);
            case YamlNode.Sequence _ -> value.items().forEach(item -> forEachScalar(item, key, visitor));
            case YamlNode.Mapping _ ->
                value.forEachNamed(member ->
                        forEachScalar(member.value(), TemplateConfig.searchedKey(key, member.name()), visitor));
        }
    }

    private static Map<String, YamlValue> byName(List<Named> entries) {
        Map<String, YamlValue> values = new HashMap<>();
        entries.forEach(entry -> values.put(entry.name(), entry.value()));
        return values;
    }
}
