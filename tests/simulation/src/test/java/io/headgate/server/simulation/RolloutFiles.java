package io.headgate.server.simulation;

import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The configuration of a {@link RolloutScenario}. Each version of a pool has a generation of its own, which is a
 * weight: a new address would make the submitter wait for the nodes' probes in real time.
 */
final class RolloutFiles {
    /** The pool that rollouts change. */
    static final String SHOP = "shop";

    static final String OTHER = "other";
    static final String DRAINABLE = "10.0.0.1:80";
    static final int FIRST_GENERATION = 1;
    private static final Pattern GENERATION = Pattern.compile("weight\\D+(\\d+)");

    private RolloutFiles() {}

    /** @param hasPolicy false for a fleet with older nodes, which would reject a policy */
    static String first(boolean hasPolicy) {
        return """
                sites: { east: { addresses: ["192.0.2.1"] }, west: { addresses: ["198.51.100.1"] } }
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { a.test: { routes: [{ pool: shop }] }, b.test: { routes: [{ pool: other }] } }
                pools: { %s, %s }
                %s
                """.formatted(
                pool(SHOP, FIRST_GENERATION), pool(OTHER, FIRST_GENERATION), hasPolicy ? "rollout: { bake: 5s }" : "");
    }

    static String change(String pool, int generation) {
        return "pools: { " + pool(pool, generation) + " }";
    }

    private static String pool(String name, int generation) {
        return "%s: { endpoints: [\"%s\", { address: \"10.0.0.2:80\", weight: %d }] }"
                .formatted(name, DRAINABLE, generation);
    }

    /** Returns a pool's generation, given the texts of a configuration's objects. */
    static int generation(Map<String, String> objects, String pool) {
        return GENERATION
                .matcher(text(objects, pool))
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .findFirst()
                .orElseThrow();
    }

    static boolean isEndpointDrained(Map<String, String> objects) {
        return text(objects, SHOP).contains("drained");
    }

    private static String text(Map<String, String> objects, String pool) {
        return Objects.requireNonNull(objects.get("pools/" + pool));
    }

    /** Reads the texts of a revision's objects. */
    static SortedMap<String, String> objects(ConfigRepository shared, ConfigRevision revision) {
        SortedMap<String, String> objects = new TreeMap<>();
        shared.texts(
                        revision,
                        revision.objects().keySet().stream()
                                .map(ConfigObjectId::parse)
                                .toList())
                .forEach((id, text) -> objects.put(id.toString(), text));
        return objects;
    }
}
