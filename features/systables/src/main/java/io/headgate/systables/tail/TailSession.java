package io.headgate.systables.tail;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One viewer's tail: it merges the batches of all nodes, and keeps the latest requests. Not thread-safe. */
public final class TailSession {
    /** The requests that all nodes together may send for each that is shown. Traffic is rarely spread evenly. */
    private static final int OVERSAMPLING = 5;

    private static final int MIN_REQUESTS_PER_NODE = 8;

    /** Pods get new names, so a long session forgets the earliest nodes that are gone. */
    private static final int MAX_NOTED_NODES = 1_024;

    /**
     * Identifies a session on its node.
     *
     * @param from the viewer's address
     * @param id chosen by the viewer
     */
    public record Key(String user, String from, String id, Map<String, String> filter) {}

    private final Key key;
    private final String stream;
    private final Deque<TailedRequest> kept = new ArrayDeque<>();

    /** The number of the latest request. */
    private long last;

    private long polledAtNanos;
    private boolean isActive;

    // Since the latest start.
    private Instant since = Instant.EPOCH;
    private long matched;
    private long shown;
    private boolean hasPolled;
    private List<String> nodes = List.of();
    private List<String> filterWarnings = List.of();
    private final SequencedMap<String, String> missing = new LinkedHashMap<>();

    /** The time from which a node that was absent has been watched without a gap. */
    private final SequencedMap<String, Instant> gaps = new LinkedHashMap<>();

    TailSession(Key key, String stream) {
        this.key = key;
        this.stream = stream;
    }

    /** Extends the lease. Returns whether that starts the session, for the first time or after its end. */
    public boolean renew(Instant now, long nowNanos) {
        polledAtNanos = nowNanos;
        if (isActive) {
            return false;
        }
        isActive = true;
        since = now;
        matched = 0;
        shown = 0;
        hasPolled = false;
        nodes = List.of();
        missing.clear();
        gaps.clear();
        return true;
    }

    /** Returns the request for each node in a poll that shows up to {@code limit} requests. */
    public CaptureRequest request(int limit, boolean isLast) {
        int share = Math.max(MIN_REQUESTS_PER_NODE, OVERSAMPLING * limit / Math.max(1, nodes.size()));
        return new CaptureRequest(stream, key.filter, Math.min(limit, share), isLast);
    }

    /** Adds the batches of one poll, by node, and returns a sample of their requests. */
    public TailUpdate merge(Map<String, CaptureBatch> batches, int limit, Instant now) {
        noteNodes(batches, now);
        List<List<TailedRequest>> byNode =
                batches.values().stream().map(CaptureBatch::requests).toList();
        Map<Integer, List<TailedRequest>> byKind = FairSample.inTurns(byNode, Integer.MAX_VALUE).stream()
                .collect(Collectors.groupingBy(request -> FairSample.kind(request.status(), request.durationMillis())));
        List<TailedRequest> sample = FairSample.inTurns(byKind.values(), limit).stream()
                .sorted(Comparator.comparing(TailedRequest::time))
                .toList();
        matched += batches.values().stream().mapToLong(CaptureBatch::matched).sum();
        shown += sample.size();
        last += sample.size();
        kept.addAll(sample);
        while (kept.size() > TailLimits.KEPT_REQUESTS) {
            kept.removeFirst();
        }
        return update(sample, last);
    }

    private void noteNodes(Map<String, CaptureBatch> batches, Instant now) {
        boolean isFirstPoll = !hasPolled;
        hasPolled = true;
        nodes.stream()
                .filter(node -> !batches.containsKey(node))
                .forEach(node -> missing.put(node, "it has stopped, or has lost its connection to the store"));
        List<String> responding = new ArrayList<>();
        batches.forEach((node, batch) -> {
            String problem = batch.problem();
            if (problem != null) {
                missing.put(node, problem);
                gaps.remove(node);
                return;
            }
            responding.add(node);
            if (missing.remove(node) != null || (batch.isFirst() && !isFirstPoll)) {
                gaps.put(node, now);
            }
        });
        nodes = responding.stream().sorted().toList();
        for (SequencedMap<String, ?> noted : List.<SequencedMap<String, ?>>of(missing, gaps)) {
            while (noted.size() > MAX_NOTED_NODES) {
                noted.pollFirstEntry();
            }
        }
    }

    /** Replaces the warnings about the filter, which every later update includes. */
    public void noteFilterWarnings(List<String> warnings) {
        filterWarnings = warnings;
    }

    /** Notes nodes that the store lists as lost. Polls do not reach them, but they may still serve clients. */
    public void noteLost(List<String> lost) {
        lost.stream()
                .filter(node -> !nodes.contains(node))
                .forEach(node -> missing.putIfAbsent(node, "it has crashed, or has lost its connection to the store"));
    }

    /** Returns up to {@code limit} of the kept requests, the last of which has the number {@code until}. */
    public TailUpdate kept(long until, int limit) {
        long end = Math.min(until, last);
        long available = Math.max(0, kept.size() - (last - end));
        return update(
                kept.stream()
                        .limit(available)
                        .skip(Math.max(0, available - limit))
                        .toList(),
                end);
    }

    private TailUpdate update(List<TailedRequest> requests, long number) {
        return new TailUpdate(
                stream,
                since,
                requests,
                number,
                matched,
                shown,
                nodes,
                missing.entrySet().stream()
                        .map(each -> new TailUpdate.MissingNode(each.getKey(), each.getValue()))
                        .toList(),
                Stream.concat(
                                filterWarnings.stream(),
                                gaps.entrySet().stream()
                                        .map(each -> "Requests of " + each.getKey() + " before "
                                                + each.getValue().truncatedTo(ChronoUnit.SECONDS) + " may be missing."))
                        .toList());
    }

    /** Ends the session. Returns false if it had ended already. */
    boolean end() {
        boolean wasActive = isActive;
        isActive = false;
        return wasActive;
    }

    /** Returns the counts since the latest start, for the audit log. */
    public String summary() {
        return shown + " of " + matched + " matching requests shown";
    }

    public Key key() {
        return key;
    }

    String stream() {
        return stream;
    }

    boolean isActive() {
        return isActive;
    }

    long idleNanos(long nowNanos) {
        return nowNanos - polledAtNanos;
    }
}
