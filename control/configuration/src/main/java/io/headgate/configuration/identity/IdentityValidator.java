package io.headgate.configuration.identity;

import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.template.DeclaredMaps;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the uses of client certificates against the hosts' policies. Each {@link Named} is an object as written. */
public final class IdentityValidator {
    private static final Set<String> MATCH_KEYS = Set.of("match", "all", "not", "bypass");
    private static final String FORWARD = "forward-client-certificate";
    private static final String ADVICE = " Add tls.client-auth to the host or to its https listener.";

    private IdentityValidator() {}

    public static void validate(
            List<ListenerConfig> listeners,
            List<Named> hostEntries,
            List<HostConfig> hosts,
            List<Named> poolEntries,
            List<PoolConfig> pools) {
        Map<String, ListenerConfig.Http> secure = new HashMap<>();
        for (ListenerConfig listener : listeners) {
            if (listener instanceof ListenerConfig.Http http
                    && http.transport() instanceof ListenerConfig.Transport.Tls) {
                secure.put(http.name(), http);
            }
        }
        Set<String> forwarding = pools.stream()
                .filter(pool -> pool.forwardClientCertificate() != null)
                .map(PoolConfig::name)
                .collect(Collectors.toSet());
        Map<SourcePosition, YamlValue> written = new HashMap<>();
        hostEntries.forEach(entry -> written.put(entry.keyAt(), entry.value()));
        boolean anyVerifies = false;
        for (HostConfig host : hosts) {
            boolean verifies = verifiesClients(host, secure);
            anyVerifies |= verifies;
            YamlValue value = written.get(host.source());
            if (value != null && !verifies) {
                warnOfUses(value, /* key= */ "");
            }
            if (value != null && !forwarding.isEmpty()) {
                host.routes().forEach(route -> rejectSecondHeader(route, forwarding, value));
            }
        }
        // A host with errors is missing from the list, and may be the one that verifies.
        if (!anyVerifies && !forwarding.isEmpty() && hosts.size() == hostEntries.size()) {
            poolEntries.stream()
                    .flatMap(pool -> Stream.ofNullable(pool.value().peek(FORWARD)))
                    .forEach(key -> key.warning(Kind.UNUSED, "no host verifies client certificates." + ADVICE));
        }
    }

    private static boolean verifiesClients(HostConfig host, Map<String, ListenerConfig.Http> secure) {
        for (String name : host.listeners()) {
            ListenerConfig.Http listener = secure.get(name);
            if (listener != null && host.clientAuth(listener.clientAuth()) != null) {
                return true;
            }
        }
        return false;
    }

    /** Searches the YAML rather than the model, because any filter may have templates. */
    private static void warnOfUses(YamlValue value, String key) {
        if (!usesCertificate(value.node(), key)) {
            return;
        }
        switch (value.node()) {
            case YamlNode.Scalar _ -> warn(value);
            case YamlNode.Sequence _ -> value.items().forEach(item -> warnOfUses(item, key));
            case YamlNode.Mapping _ ->
                value.forEachNamed(member -> {
                    if (isCondition(key, member.name())) {
                        warn(member.value());
                    } else {
                        warnOfUses(member.value(), TemplateConfig.searchedKey(key, member.name()));
                    }
                });
        }
    }

    /**
     * Visits every node of most configurations at each read, so it uses neither streams nor paths.
     *
     * @param key the one that the node, or the list that contains it, is the value of
     */
    private static boolean usesCertificate(YamlNode node, String key) {
        if (node instanceof YamlNode.Scalar scalar) {
            return key.equals("template")
                    && DeclaredMaps.variablesOf(scalar.text()).contains("${client-certificate.");
        }
        boolean uses = false;
        if (node instanceof YamlNode.Sequence list) {
            for (YamlNode item : list.items()) {
                uses |= usesCertificate(item, key);
            }
        } else if (node instanceof YamlNode.Mapping mapping) {
            for (Map.Entry<String, YamlNode.Member> member : mapping.members().entrySet()) {
                uses |= isCondition(key, member.getKey())
                        || usesCertificate(member.getValue().value(), TemplateConfig.searchedKey(key, member.getKey()));
            }
        }
        return uses;
    }

    private static boolean isCondition(String parentKey, String key) {
        return key.equals("client-certificate") && MATCH_KEYS.contains(parentKey);
    }

    private static void warn(YamlValue use) {
        use.warning(Kind.CONFLICT, "requests to this host never have a client certificate." + ADVICE);
    }

    /** RFC 9440 allows one {@code Client-Cert}, and an endpoint could believe either of two. */
    private static void rejectSecondHeader(RouteConfig route, Set<String> forwarding, YamlValue host) {
        route.headers()
                .requestFields()
                .filter(field -> IdentityHeaders.STANDARD.contains(field.name()))
                .findFirst()
                .ifPresent(field -> Stream.concat(route.pools().stream(), route.filterReferences().pools().stream())
                        .filter(forwarding::contains)
                        .forEach(pool -> host.problems()
                                .error(
                                        Kind.CONFLICT,
                                        route.source(),
                                        host.path() + ".routes",
                                        "the route sets " + field.name() + ", and pool " + pool + " has " + FORWARD
                                                + ". Remove one of the two.")));
    }
}
