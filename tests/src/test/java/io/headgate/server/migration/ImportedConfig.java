package io.headgate.server.migration;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The importer's output as a plain tree, which can be read before the files that it names exist. */
final class ImportedConfig {
    private final JsonNode root;

    ImportedConfig(String yaml) {
        var settings = LoadSettings.builder()
                .setMaxAliasesForCollections(Integer.MAX_VALUE)
                .build();
        root = JsonMapper.shared().valueToTree(new Load(settings).loadFromString(yaml));
    }

    /** Returns the configuration with the local CA in place of every issuer, so that running it contacts no CA. */
    static String withLocalIssuer(String yaml) {
        JsonNode root = new ImportedConfig(yaml).root;
        boolean hasIssuer = false;
        for (JsonNode host : root.path("hosts")) {
            if (host.path("tls").isString()) {
                ((ObjectNode) host).put("tls", "local");
                hasIssuer = true;
            } else if (host.path("tls").has("issuer")) {
                ((ObjectNode) host.path("tls")).put("issuer", "local");
                hasIssuer = true;
            }
        }
        ((ObjectNode) root).remove("issuers");
        return hasIssuer ? root.toPrettyString() : yaml;
    }

    /** Returns a probe for each name that gets a certificate in advance, on the first HTTPS listener of its host. */
    List<ImportProbe> managedNames() {
        List<ImportProbe> probes = new ArrayList<>();
        root.path("hosts").forEachEntry((pattern, host) -> {
            JsonNode tls = host.path("tls");
            if (!(tls.isString() || tls.has("issuer")) || tls.has("on-demand")) {
                return;
            }
            List<String> names = new ArrayList<>(List.of(pattern));
            collect(host.path("aliases"), names);
            List<String> listeners = new ArrayList<>();
            collect(host.path("listeners"), listeners);
            root.path("listeners")
                    .propertyStream()
                    .filter(listener -> listeners.isEmpty() || listeners.contains(listener.getKey()))
                    .map(listener -> listener(listener.getValue()))
                    .filter(listener -> listener.tls() && !listener.relays() && !listener.isUnix())
                    .findFirst()
                    .ifPresent(listener -> names.forEach(
                            name -> probes.add(ImportProbe.get(listener, name.replace("*", "sub"), "/"))));
        });
        return probes;
    }

    /** Returns the values of {@code key} at any depth below the top-level key {@code section}. */
    List<JsonNode> find(String section, String key) {
        return root.path(section).findValues(key);
    }

    /** Returns all strings in those values. */
    List<String> strings(String section, String key) {
        List<String> strings = new ArrayList<>();
        find(section, key).forEach(value -> collect(value, strings));
        return strings;
    }

    private static void collect(JsonNode node, List<String> strings) {
        if (node.isString()) {
            strings.add(node.asString());
        }
        node.forEach(child -> collect(child, strings));
    }

    /** Returns the listeners that accept connections, which leaves out those for UDP. */
    List<ProbeListener> listeners() {
        return root.path("listeners")
                .valueStream()
                .filter(listener -> !listener.path("protocol").asString("").equals("udp"))
                .map(ImportedConfig::listener)
                .toList();
    }

    private static ProbeListener listener(JsonNode listener) {
        String protocol = listener.path("protocol").asString("");
        return new ProbeListener(
                listener.path("bind")
                        .asString()
                        .replaceFirst("^ipv4:", "0.0.0.0:")
                        .replaceFirst("^\\[::]:", ":"),
                protocol.equals("https") || listener.has("sni"),
                protocol.equals("tcp"),
                proxyPeer(listener));
    }

    private static String proxyPeer(JsonNode listener) {
        if (!listener.path("proxy-protocol").asBoolean(false)) {
            return "";
        }
        String network = listener.path("trusted-proxies").path(0).asString("");
        return network.matches("[1-9][0-9./]+")
                ? network.replaceFirst("/.*", "").replaceFirst("\\.0$", ".1")
                : "127.0.0.1";
    }

    Set<String> hostNames() {
        Set<String> names = new LinkedHashSet<>(root.path("hosts").propertyNames());
        names.addAll(strings("hosts", "aliases"));
        find("listeners", "sni").forEach(sni -> names.addAll(sni.propertyNames()));
        return names;
    }

    /** Returns the addresses of all endpoints and of their health checks. */
    Set<String> endpoints() {
        Set<String> addresses = new LinkedHashSet<>();
        for (JsonNode pool : root.path("pools")) {
            for (JsonNode endpoint : pool.path("endpoints")) {
                String address = address(endpoint);
                addresses.add(address);
                int port = endpoint.path("health-port")
                        .asInt(pool.path("health").path("port").asInt(0));
                if (port != 0) {
                    addresses.add(address.replaceFirst(":\\d+$", ":" + port));
                }
            }
        }
        return addresses;
    }

    /** Returns the groups of endpoints among which a load balancer is free to choose. */
    List<List<String>> balancedGroups() {
        List<List<String>> groups = new ArrayList<>();
        for (JsonNode pool : root.path("pools")) {
            groups.addAll(pool.path("endpoints")
                    .valueStream()
                    .collect(groupingBy(
                            endpoint -> endpoint.path("backup").toString(), mapping(ImportedConfig::address, toList())))
                    .values());
        }
        return groups;
    }

    private static String address(JsonNode endpoint) {
        return (endpoint.isString() ? endpoint : endpoint.path("address")).asString();
    }

    /** Returns the conditions under {@code headers} or {@code query} in every {@code match}, by name. */
    List<Map.Entry<String, JsonNode>> conditions(String key) {
        return find("hosts", "match").stream()
                .flatMap(match -> match.findValues(key).stream())
                .flatMap(JsonNode::propertyStream)
                .toList();
    }

    /** Returns the paths and the regular expressions for paths in every {@code match}. */
    List<String> pathWords() {
        List<String> words = new ArrayList<>();
        find("hosts", "match").forEach(match -> match.findValues("path").forEach(path -> collect(path, words)));
        return words;
    }
}
