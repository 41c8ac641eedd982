package io.headgate.failover.postgres;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The timelines that lead to a primary's current one. The file {@code 00000003.history} has a line for each ancestor of
 * timeline 3: its number, the position at which it ends, and a reason, separated by tabs.
 *
 * @param ends the end of each ancestor, and the current position for the current timeline
 */
record TimelineHistory(Map<Long, Long> ends) {
    static TimelineHistory read(PostgresConnection primary) {
        WalPosition now = PostgresStatus.read(primary).position();
        String path = PostgresConnection.literal("pg_wal/" + WalFiles.history(now.timeline()));
        return parse(
                now,
                primary.row("SELECT pg_read_file(" + path + ", 0, 1000000, true) AS file")
                        .text("file"));
    }

    /** @param file empty for timeline 1, which has no history file */
    static TimelineHistory parse(WalPosition now, String file) {
        var ends = new TreeMap<Long, Long>();
        file.lines().map(String::strip).filter(line -> !line.isEmpty()).forEach(line -> {
            String[] parts = line.split("\\s+", 3);
            if (parts.length > 1 && !parts[0].startsWith("#")) {
                ends.put(Long.parseLong(parts[0]), WalPosition.lsn(parts[1]));
            }
        });
        ends.put(now.timeline(), now.lsn());
        return new TimelineHistory(ends);
    }

    /** Returns whether a server's WAL up to a position is part of this history, so that it can stream the rest. */
    boolean contains(long timeline, long lsn) {
        return lsn <= ends.getOrDefault(timeline, -1L);
    }

    /** Returns the position at which the current timeline begins; 0 for the first. */
    long lastPromotion() {
        var ancestors = new TreeMap<>(ends);
        ancestors.pollLastEntry();
        return ancestors.isEmpty() ? 0 : ancestors.lastEntry().getValue();
    }

    /** Returns the last complete segment before the newest promotion, if one timeline has all of it. */
    Optional<String> lastSegmentBeforePromotion(long segmentBytes) {
        var ancestors = new TreeMap<>(ends);
        ancestors.pollLastEntry();
        Map.Entry<Long, Long> parent = ancestors.pollLastEntry();
        if (parent == null) {
            return Optional.empty();
        }
        long start = (parent.getValue() / segmentBytes - 1) * segmentBytes;
        long parentStart =
                ancestors.isEmpty() ? segmentBytes : ancestors.lastEntry().getValue();
        return start + segmentBytes > parentStart
                ? Optional.of(WalFiles.segment(parent.getKey(), start, segmentBytes))
                : Optional.empty();
    }

    /**
     * Returns a position at or before the one at which a server on a timeline has left this history.
     *
     * @param checkpointLsn the redo position of the server's last checkpoint
     */
    long divergence(long timeline, long checkpointLsn) {
        long newest = Collections.max(ends.keySet());
        if (timeline < newest && ends.containsKey(timeline)) {
            return ends.get(timeline);
        }
        // The server's timeline is not an ancestor. It branched off where a lower one ended, or somewhere before.
        return ends.entrySet().stream()
                .filter(end -> end.getKey() < timeline)
                .max(Map.Entry.comparingByKey())
                .map(end -> Math.min(end.getValue(), checkpointLsn))
                .orElse(0L);
    }
}
