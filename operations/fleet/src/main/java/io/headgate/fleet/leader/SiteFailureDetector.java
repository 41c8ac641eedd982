package io.headgate.fleet.leader;

import io.headgate.fleet.leader.SiteFailoverController.Decision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Decides from the presence of a site's nodes when the site is lost and when it has returned. Sans-I/O; confined to one
 * thread.
 *
 * <p>Every node runs one, so that whoever gets to decide has seen what was before. A site whose nodes are all gone for
 * {@link #LOST_NANOS} is drained, if another one that is not drained has nodes that are there, and the store has
 * answered all the while: so the last one is never taken away, by whichever side of a partition. It comes back when its
 * nodes have been there for {@link #BACK_NANOS} without a break; what a person has drained only a person brings back. A
 * site that never had a node is left alone.
 */
final class SiteFailureDetector {
    /** After the 10 seconds for which the store still lists a node that has gone. */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long BACK_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Between two looks at a store that answers. After a longer time nobody knows what was meanwhile: */
    static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(7);

    /** then all nodes have this long to tell the store again that they are there. */
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** When this was last asked; has a meaning once a site has been seen. */
    private long lookedNanos;

    /** Of the sites whose nodes were there once. */
    private final Map<String, Seen> seen = new HashMap<>();

    /** When a site's nodes were last there, since when without a break, and which. */
    private record Seen(long lastNanos, long sinceNanos, SortedSet<String> nodes) {}

    /**
     * How a site stands in the configuration.
     *
     * @param isDrained whether it is
     * @param isByLoop whether that was decided here
     */
    record Site(String name, boolean isDrained, boolean isByLoop) {}

    /**
     * Looks at the nodes as they are now.
     *
     * @param nodes names of those that are there, by site
     * @param nowNanos monotonic
     * @return at most one decision for each site; of those that take one away at most one in all
     */
    List<Decision> step(Collection<Site> sites, Map<String, Set<String>> nodes, long nowNanos) {
        if (nowNanos - lookedNanos > GAP_NANOS) {
            seen.replaceAll((site, its) -> new Seen(nowNanos + GRACE_NANOS, nowNanos, its.nodes));
        }
        lookedNanos = nowNanos;
        nodes.forEach((site, there) -> {
            Seen before = seen.get(site);
            long sinceNanos = before != null && isSteady(before, nowNanos) ? before.sinceNanos : nowNanos;
            seen.put(site, new Seen(nowNanos, sinceNanos, new TreeSet<>(there)));
        });
        List<Decision> decisions = new ArrayList<>();
        boolean takesOne = false;
        for (Site site : sites) {
            Seen its = seen.get(site.name());
            if (its == null) {
                continue;
            }
            boolean isThere = nodes.containsKey(site.name());
            if (site.isDrained() && site.isByLoop() && isThere && nowNanos - its.sinceNanos >= BACK_NANOS) {
                decisions.add(new Decision(
                        site.name(),
                        /* isDrained= */ false,
                        "recovered: " + String.join(", ", its.nodes) + " reporting for 60 s"));
            } else if (!site.isDrained()
                    && !isThere
                    && !takesOne
                    && nowNanos - its.lastNanos >= LOST_NANOS
                    && sites.stream().anyMatch(other -> !other.isDrained() && nodes.containsKey(other.name()))) {
                takesOne = true;
                decisions.add(new Decision(
                        site.name(),
                        /* isDrained= */ true,
                        "lost: no report from " + String.join(", ", its.nodes) + " for 20 s"));
            }
        }
        return decisions;
    }

    /** Whether there was no break since the last look; a look may be late. */
    private static boolean isSteady(Seen before, long nowNanos) {
        return nowNanos - before.lastNanos < LOST_NANOS;
    }
}
