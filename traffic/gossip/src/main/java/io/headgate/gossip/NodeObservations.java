package io.headgate.gossip;

import io.headgate.gossip.Message.Finding;
import io.headgate.gossip.Message.News;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The local copy of one node's health observations: the latest finding for each subject. Confined to the owner of the
 * {@link Gossip}.
 *
 * <p>Source: van Renesse, Dumitriu, Gough, Thomas, "Efficient Reconciliation and Flow Control for Anti-Entropy
 * Protocols" (2008), called Scuttlebutt. Findings are sent in version order, so one number describes the whole copy,
 * and an exchange costs only what is missing.
 *
 * <p>A node withdraws findings by sending the others again in a new generation. That can take many datagrams. The
 * previous generation counts until they have arrived, so that votes do not disappear in between.
 */
final class NodeObservations {
    /** By subject, in version order. */
    private SequencedMap<String, Finding> current = new LinkedHashMap<>();

    /** The findings of earlier generations whose subjects are not in {@link #current}. Never sent. */
    private Map<String, Finding> previous = new HashMap<>();

    private ObservationVersion seen = ObservationVersion.NOTHING;

    /** The tally that counts these findings, if any. */
    private @Nullable VoteTally tally;

    /** The last result of {@link #withPrefix}, while it is valid. */
    private @Nullable Selection selection;

    private record Selection(String prefix, SortedMap<String, Boolean> findings) {}

    ObservationVersion seen() {
        return seen;
    }

    /** Returns whether findings of an earlier generation still count. */
    boolean isBetweenGenerations() {
        return !previous.isEmpty();
    }

    /** Counts the findings and their changes in a tally from now on, or in none. */
    void countIn(@Nullable VoteTally next) {
        if (tally != null) {
            forEach(tally::remove);
        }
        tally = next;
        if (next != null) {
            forEach(next::add);
        }
    }

    /** Records a finding of the local node. */
    void add(String subject, boolean isUp) {
        put(new Finding(seen.version() + 1, subject, isUp));
    }

    /** Moves the local node's findings to a new generation, except the withdrawn ones. */
    void renumber(long generation, Set<String> withdrawn) {
        List<Finding> findings = List.copyOf(current.values());
        startGeneration(generation);
        for (Finding finding : findings) {
            if (!withdrawn.contains(finding.subject())) {
                add(finding.subject(), finding.isUp());
            }
        }
        dropPrevious();
    }

    /**
     * Merges received findings, unless that would leave a gap.
     *
     * @param available the version of the sender's copy
     */
    void merge(News news, ObservationVersion available) {
        if (news.generation() > seen.generation() && news.after() == 0) {
            startGeneration(news.generation());
        }
        if (news.generation() == seen.generation() && news.after() <= seen.version()) {
            for (Finding finding : news.findings()) {
                if (finding.version() > seen.version()) {
                    put(finding);
                }
            }
            if (!seen.isBehind(available)) {
                dropPrevious();
            }
        }
    }

    private void startGeneration(long generation) {
        current.putAll(previous);
        previous = current;
        current = new LinkedHashMap<>();
        seen = new ObservationVersion(generation, 0);
    }

    /** Discards the findings of earlier generations. */
    void dropPrevious() {
        if (tally != null) {
            previous.values().forEach(tally::remove);
        }
        previous.keySet().forEach(this::invalidateSelection);
        previous = new HashMap<>();
    }

    private void put(Finding finding) {
        Finding before = current.putLast(finding.subject(), finding);
        if (before == null) {
            before = previous.remove(finding.subject());
        }
        seen = new ObservationVersion(seen.generation(), finding.version());
        if (before != null && before.isUp() == finding.isUp()) {
            return;
        }
        invalidateSelection(finding.subject());
        if (tally != null) {
            tally.add(finding);
            if (before != null) {
                tally.remove(before);
            }
        }
    }

    /** Returns the first findings that a copy at version {@code known} lacks, in parts of a limited encoded size. */
    List<News> after(String reporter, ObservationVersion known, int bytesPerPart, int maxParts) {
        int room = bytesPerPart - GossipCodec.bytesOfEmptyNews(reporter);
        if (!known.isBehind(seen) || room < 0) {
            return List.of();
        }
        if (current.isEmpty()) {
            return List.of(new News(reporter, seen.generation(), 0, List.of()));
        }
        long after = known.generation() == seen.generation() ? known.version() : 0;
        List<Finding> missing = newerThan(after);
        List<News> parts = new ArrayList<>();
        while (parts.size() < maxParts) {
            List<Finding> part = GossipCodec.fitting(missing, GossipCodec::bytes, room);
            if (part.isEmpty()) {
                break;
            }
            parts.add(new News(reporter, seen.generation(), after, part));
            after = part.getLast().version();
            missing = missing.subList(part.size(), missing.size());
        }
        return Collections.unmodifiableList(parts);
    }

    private List<Finding> newerThan(long version) {
        List<Finding> newer = new ArrayList<>();
        for (Finding finding : current.sequencedValues().reversed()) {
            if (finding.version() <= version) {
                break;
            }
            newer.add(finding);
        }
        Collections.reverse(newer);
        return newer;
    }

    /** Returns whether the node has found a subject up, or null if it has no finding. */
    @Nullable
    Boolean of(String subject) {
        Finding finding = current.getOrDefault(subject, previous.get(subject));
        return finding == null ? null : finding.isUp();
    }

    /** Returns the findings whose subjects have a prefix. Repeating a call takes constant time until they change. */
    SortedMap<String, Boolean> withPrefix(String prefix) {
        if (selection == null || !selection.prefix.equals(prefix)) {
            SortedMap<String, Boolean> found = new TreeMap<>();
            forEach(finding -> {
                if (finding.subject().startsWith(prefix)) {
                    found.put(finding.subject(), finding.isUp());
                }
            });
            selection = new Selection(prefix, Collections.unmodifiableSortedMap(found));
        }
        return selection.findings;
    }

    private void invalidateSelection(String subject) {
        if (selection != null && subject.startsWith(selection.prefix)) {
            selection = null;
        }
    }

    private void forEach(Consumer<Finding> action) {
        previous.values().forEach(action);
        current.values().forEach(action);
    }
}
