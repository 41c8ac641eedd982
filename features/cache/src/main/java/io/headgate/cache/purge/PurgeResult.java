package io.headgate.cache.purge;

import java.util.List;

/**
 * The progress of a purge, as the admin API returns it. The purge is complete when no node is pending.
 *
 * @param id identifies the purge in its fleet; empty on a standalone node
 * @param purged the sorted names of the nodes that have acknowledged it; empty on a standalone node
 * @param pending the nodes that may still serve purged responses, sorted by name
 * @param warnings sentences about items that are probably mistakes
 */
public record PurgeResult(String id, List<String> purged, List<Pending> pending, List<String> warnings) {
    /** A node and its state, such as {@code running} or {@code lost since 2026-12-20T03:00:00Z}. */
    public record Pending(String node, String state) {}

    public PurgeResult {
        purged = List.copyOf(purged);
        pending = List.copyOf(pending);
        warnings = List.copyOf(warnings);
    }

    /** Returns the same progress with other warnings. */
    public PurgeResult with(List<String> others) {
        return new PurgeResult(id, purged, pending, others);
    }
}
