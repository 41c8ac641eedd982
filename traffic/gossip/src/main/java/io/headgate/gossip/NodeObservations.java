package io.headgate.gossip;

import io.headgate.gossip.Message.Finding;
import io.headgate.gossip.Message.News;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The local copy of one node's health observations: the latest result for each subject. Confined to the owner of the
 * {@link Gossip}.
 *
 * <p>Source: van Renesse, Dumitriu, Gough, Thomas, "Efficient Reconciliation and Flow Control for Anti-Entropy
 * Protocols" (2008), called Scuttlebutt. Findings are passed on by rising version, as many as fit. So one number says
 * all that is known of a node, and each exchange costs what is missing.
 */
final class NodeObservations {
    private final Map<String, Finding> bySubject = new HashMap<>();
    private final TreeMap<Long, Finding> byVersion = new TreeMap<>();
    private ObservationVersion seen = ObservationVersion.NOTHING;

    ObservationVersion seen() {
        return seen;
    }

    /** Forgets all, and begins with another generation. */
    void restart(long generation) {
        bySubject.clear();
        byVersion.clear();
        seen = new ObservationVersion(generation, 0);
    }

    /** The node's own: a new finding. */
    void add(String subject, boolean isUp) {
        put(new Finding(seen.version() + 1, subject, isUp));
    }

    private void put(Finding finding) {
        Finding before = bySubject.put(finding.subject(), finding);
        if (before != null) {
            byVersion.remove(before.version());
        }
        byVersion.put(finding.version(), finding);
        seen = new ObservationVersion(seen.generation(), finding.version());
    }

    /** Takes over what is new in some news. Gives the subjects that were found otherwise than before. */
    List<String> take(News news) {
        if (news.generation() > seen.generation() && news.after() == 0) {
            restart(news.generation());
        }
        List<String> changed = new ArrayList<>();
        if (news.generation() == seen.generation() && news.after() <= seen.version()) {
            for (Finding finding : news.findings()) {
                if (finding.version() > seen.version()) {
                    Boolean before = of(finding.subject());
                    put(finding);
                    if (before == null || before != finding.isUp()) {
                        changed.add(finding.subject());
                    }
                }
            }
        }
        return changed;
    }

    /** What somebody lacks who knows so much, as far as it fits; null if that is nothing. */
    @Nullable
    News after(String reporter, ObservationVersion known, int bytes) {
        if (!known.isBehind(seen)) {
            return null;
        }
        long after = known.generation() == seen.generation() ? known.version() : 0;
        List<Finding> findings = new ArrayList<>();
        int left = bytes;
        for (Finding finding : byVersion.tailMap(after, /* inclusive= */ false).values()) {
            left -= GossipCodec.bytes(finding);
            if (left < 0) {
                break;
            }
            findings.add(finding);
        }
        return findings.isEmpty() && seen.version() > 0 ? null : new News(reporter, seen.generation(), after, findings);
    }

    /** Whether the node has found a subject up; null if it has found nothing of it. */
    @Nullable
    Boolean of(String subject) {
        Finding finding = bySubject.get(subject);
        return finding == null ? null : finding.isUp();
    }

    Iterable<String> subjects() {
        return List.copyOf(bySubject.keySet());
    }
}
