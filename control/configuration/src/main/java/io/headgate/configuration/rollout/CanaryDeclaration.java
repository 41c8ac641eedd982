package io.headgate.configuration.rollout;

import io.headgate.base.Sha256;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlValue;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A backend canary as a configuration declares it. Routes that name the same canary pool share one.
 *
 * @param definition a hash of the canary pool as it is written, apart from drains and the order of keys and endpoints.
 *     It is stored, so it must not change between releases.
 */
public record CanaryDeclaration(CanaryConfig config, String definition) {
    private static final int HASH_BYTES = 8;

    /** Returns the name of the canary, which is that of its pool. */
    public String name() {
        return config.pool();
    }

    /**
     * Returns the canaries of these hosts in the order of the file, and reports routes that disagree about one, or
     * whose old pool is unchecked. Skips invalid ones, whose errors the reader of their route reports.
     *
     * @param pools returns the value of a pool by its name, or null
     */
    public static List<CanaryDeclaration> find(List<YamlValue> hosts, Function<String, @Nullable YamlNode> pools) {
        Map<String, CanaryDeclaration> found = new LinkedHashMap<>();
        Map<String, String> paths = new HashMap<>();
        for (YamlValue route :
                hosts.stream().flatMap(CanaryDeclaration::canaryRoutes).toList()) {
            YamlValue canary = Objects.requireNonNull(route.peek(CanaryConfig.KEY));
            YamlValue split = route.peek("split");
            var problems = new ProblemCollector();
            CanaryConfig config = split == null ? null : CanaryConfig.read(canary.toldTo(problems), split);
            YamlNode pool = config == null || problems.refused() ? null : pools.apply(config.pool());
            if (config != null && pool != null) {
                paths.putIfAbsent(config.pool(), route.path());
                CanaryDeclaration first =
                        found.computeIfAbsent(config.pool(), _ -> new CanaryDeclaration(config, hash(pool)));
                if (!first.config.equals(config)) {
                    canary.error(
                            Kind.CONFLICT,
                            config.pool() + " is also the canary of " + paths.get(config.pool())
                                    + ". Give both routes the same old pool, steps, bake and ignore.");
                } else if (pools.apply(config.oldPool()) instanceof YamlNode.Mapping old
                        && !old.members().containsKey("health")) {
                    // A change of its pool starts even a promoted canary again.
                    canary.error(
                            Kind.CONFLICT,
                            "the old pool " + config.oldPool() + " has no health check, so clients could return to"
                                    + " its backends after they have stopped. Add one, such as health: { tcp: true }.");
                }
            }
        }
        return List.copyOf(found.values());
    }

    private static Stream<YamlValue> canaryRoutes(YamlValue host) {
        YamlValue routes = host.peek("routes");
        return routes != null
                        && routes.node() instanceof YamlNode.Sequence all
                        && all.items().stream().anyMatch(CanaryDeclaration::hasCanary)
                ? routes.items().stream().filter(route -> hasCanary(route.node()))
                : Stream.empty();
    }

    private static boolean hasCanary(YamlNode route) {
        return route instanceof YamlNode.Mapping mapping && mapping.members().containsKey(CanaryConfig.KEY);
    }

    private static String hash(YamlNode pool) {
        byte[] hash = Sha256.newDigest().digest(canonical(pool).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    }

    private static String canonical(YamlNode node) {
        return switch (node) {
            case YamlNode.Scalar scalar -> scalar.text().length() + ":" + scalar.text();
            case YamlNode.Sequence sequence ->
                sequence.items().stream()
                        .map(CanaryDeclaration::canonical)
                        .sorted()
                        .collect(Collectors.joining(",", "[", "]"));
            case YamlNode.Mapping mapping -> {
                SortedMap<String, String> members = new TreeMap<>();
                mapping.members().forEach((key, member) -> members.put(key, canonical(member.value())));
                members.remove("drain");
                members.remove("drained");
                // An endpoint that is written as an address becomes a mapping when it gets drain: true.
                yield members.size() == 1 ? members.getOrDefault("address", members.toString()) : members.toString();
            }
        };
    }
}
