package io.headgate.fleet.membership;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the sites in which no node responds. Their endpoints may be healthy, but no client can be sent there. Confined
 * to its owner's thread.
 *
 * <p>A site of which no node was ever heard is left alone: others may serve it, or the nodes cannot reach one another
 * by UDP.
 */
final class SitePresence {
    /** Names by site, of sites that were heard. */
    private final Map<String, Set<String>> heard = new HashMap<>();

    /**
     * Looks at the nodes as they are now.
     *
     * @param nodes that are known, whether they answer or not
     * @param present names of those that do
     * @return the sites that are deserted
     */
    Set<String> deserted(Collection<NodeReport> nodes, Set<String> present) {
        Map<String, Set<String>> bySite = new HashMap<>();
        for (NodeReport node : nodes) {
            @Nullable String site = node.site();
            if (site != null) {
                bySite.computeIfAbsent(site, _ -> new HashSet<>()).add(node.node());
            }
        }
        bySite.forEach((site, names) -> {
            if (heard.containsKey(site) || names.stream().anyMatch(present::contains)) {
                heard.put(site, names);
            }
        });
        Set<String> deserted = new HashSet<>();
        heard.forEach((site, names) -> {
            if (names.stream().noneMatch(present::contains)) {
                deserted.add(site);
            }
        });
        return deserted;
    }
}
