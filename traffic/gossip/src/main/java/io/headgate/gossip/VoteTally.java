package io.headgate.gossip;

import io.headgate.gossip.Message.Finding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts the present peers' findings by subject, so that reading the votes takes constant time. */
final class VoteTally {
    private final Map<String, Count> counts = new HashMap<>();
    private Set<String> changed = new HashSet<>();
    private long abandonedCount;

    private static final class Count {
        int up;
        int down;
    }

    void add(Finding finding) {
        adjust(finding, 1);
    }

    void remove(Finding finding) {
        adjust(finding, -1);
    }

    private void adjust(Finding finding, int difference) {
        Count count = counts.computeIfAbsent(finding.subject(), _ -> new Count());
        if (finding.isUp()) {
            count.up += difference;
        } else {
            count.down += difference;
        }
        if (count.up + count.down == 0) {
            counts.remove(finding.subject());
            abandonedCount++;
        }
        changed.add(finding.subject());
    }

    HealthVotes votes(String subject, @Nullable Boolean own) {
        Count count = counts.get(subject);
        return count == null ? new HealthVotes(own, 0, 0) : new HealthVotes(own, count.up, count.down);
    }

    /** Returns how often a subject has lost its last vote. */
    long abandonedCount() {
        return abandonedCount;
    }

    /** Returns the subjects whose counts have changed since the last call. */
    Set<String> takeChanged() {
        if (changed.isEmpty()) {
            return Set.of();
        }
        Set<String> taken = changed;
        changed = new HashSet<>();
        return taken;
    }
}
