package io.headgate.ratelimit.share;

import io.headgate.ratelimit.share.ShareDivider.Limit;
import io.headgate.ratelimit.share.ShareDivider.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Warns once about each global limit whose burst has fewer tokens than there are nodes. Confined to one thread. */
final class SmallBurstDetector {
    private final List<String> warnings = new ArrayList<>();
    private List<String> reported = List.of();

    void check(Collection<Limit> limits, Map<String, Node> nodes) {
        long count = nodes.entrySet().stream()
                .filter(entry -> entry.getValue().isThere())
                .map(entry -> DivisionRound.machine(entry.getKey()))
                .distinct()
                .count();
        List<String> small = limits.stream()
                .filter(limit -> limit.quotas().whole().burst() < count)
                .map(Limit::name)
                .toList();
        for (String name : small) {
            if (!reported.contains(name)) {
                warnings.add("the burst of the global rate limit " + name + " has fewer tokens than there are nodes ("
                        + count + "), so nodes reject a client's first requests. Raise the burst, or use scope: node.");
            }
        }
        reported = small;
    }

    List<String> takeWarnings() {
        List<String> taken = List.copyOf(warnings);
        warnings.clear();
        return taken;
    }
}
