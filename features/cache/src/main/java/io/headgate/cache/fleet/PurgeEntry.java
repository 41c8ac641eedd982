package io.headgate.cache.fleet;

import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * One entry of a fleet's list of purges. Stored as JSON.
 *
 * @param format a node that does not know it purges everything, so a new kind of purge is safe beside older releases
 * @param previous the position before this entry
 * @param millis the time of its submission, by the receiving node's clock
 * @param offset the bytes of all earlier entries
 */
record PurgeEntry(
        int format,
        PurgePosition previous,
        String id,
        long millis,
        long offset,
        List<String> urls,
        List<String> prefixes,
        List<String> tags,
        boolean all) {
    private static final int FORMAT = 1;
    private static final List<Purge> EVERYTHING = List.of(new Purge.All());

    PurgeEntry {
        Objects.requireNonNull(previous);
        Objects.requireNonNull(id);
        urls = List.copyOf(urls);
        prefixes = List.copyOf(prefixes);
        tags = List.copyOf(tags);
    }

    static PurgeEntry of(PurgePosition previous, String id, long millis, long offset, List<Purge> purges) {
        List<String> urls = new ArrayList<>();
        List<String> prefixes = new ArrayList<>();
        List<String> tags = new ArrayList<>();
        boolean all = false;
        for (Purge purge : purges) {
            switch (purge) {
                case Purge.Url(String url) -> urls.add(url);
                case Purge.Prefix(String prefix) -> prefixes.add(prefix);
                case Purge.Tag(String tag) -> tags.add(tag);
                case Purge.All _, Purge.Since _ -> all = true;
            }
        }
        return new PurgeEntry(FORMAT, previous, id, millis, offset, urls, prefixes, tags, all);
    }

    PurgePosition position() {
        return new PurgePosition(previous.list(), previous.number() + 1, id);
    }

    /** Returns what a node must purge to get from one position to another, given the readable entries in between. */
    static List<Purge> between(PurgePosition from, PurgePosition to, List<PurgeEntry> entries) {
        List<Purge> purges = new ArrayList<>();
        PurgePosition reached = from;
        for (PurgeEntry entry : entries) {
            if (!entry.previous.equals(reached) || entry.format != FORMAT || entry.all) {
                return EVERYTHING;
            }
            entry.urls.forEach(url -> purges.add(new Purge.Url(url)));
            entry.prefixes.forEach(prefix -> purges.add(new Purge.Prefix(prefix)));
            entry.tags.forEach(tag -> purges.add(new Purge.Tag(tag)));
            reached = entry.position();
        }
        return reached.equals(to) ? purges : EVERYTHING;
    }
}
