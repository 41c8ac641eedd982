package io.headgate.store;

import io.headgate.pages.EntryCursor;
import io.headgate.pages.TreeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the next events of one watch from the history of one view. */
final class ChangeReader {
    /** The changes that one poll examines: a few milliseconds, so that a watch far behind shares its thread. */
    private static final int MAX_SCANNED_CHANGES = 8_192;

    /** A watch that is further behind first checks whether it can skip revisions. */
    private static final int SKIP_THRESHOLD_REVISIONS = 256;

    /** Skipping costs a search for each changed key of the range, so it is tried only for this many. */
    private static final int MAX_SKIP_KEYS = 64;

    /**
     * The events of one poll.
     *
     * @param next the position at which the next poll starts
     * @param isFragment whether the last event's revision has more events
     */
    record Batch(List<Event> events, ChangePosition next, boolean isFragment) {}

    private final KeyspaceView view;
    private final WatchRequest request;

    ChangeReader(KeyspaceView view, WatchRequest request) {
        this.view = view;
        this.request = request;
    }

    /** Returns whole revisions, unless the first one alone exceeds the limits. */
    Batch read(ChangePosition from, long lastRevision, int maxEvents, long maxBytes) {
        List<Event> events = new ArrayList<>();
        if (from.revision() > lastRevision) {
            return new Batch(events, from, /* isFragment= */ false);
        }
        KeyValue latest = onlyChangeSince(from, lastRevision);
        if (latest != null && !request.previous()) {
            boolean isDelete = latest.version() == 0;
            if (request.matches(latest.key(), isDelete)) {
                events.add(isDelete ? new Event.Delete(latest, null) : new Event.Put(latest, null));
            }
            return new Batch(events, ChangePosition.startOf(lastRevision + 1), /* isFragment= */ false);
        }
        EntryCursor cursor = view.versions.changes(skipQuiet(from, lastRevision), lastRevision);
        long revision = 0;
        int eventsBeforeRevision = 0;
        int scanned = 0;
        long bytes = 0;
        for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next(), scanned++) {
            StoredChange change = StoredChange.of(entry);
            if (change.position().revision() != revision) {
                revision = change.position().revision();
                eventsBeforeRevision = events.size();
                if (scanned >= MAX_SCANNED_CHANGES) {
                    return new Batch(events, ChangePosition.startOf(revision), /* isFragment= */ false);
                }
            }
            if (!request.matches(change.key(), change.isDelete())) {
                continue;
            }
            Event event = event(change);
            bytes += size(event.current()) + size(event.previous());
            if (!events.isEmpty() && (events.size() == maxEvents || bytes > maxBytes)) {
                if (eventsBeforeRevision == 0) {
                    return new Batch(events, change.position(), /* isFragment= */ true);
                }
                events.subList(eventsBeforeRevision, events.size()).clear();
                return new Batch(events, ChangePosition.startOf(revision), /* isFragment= */ false);
            }
            events.add(event);
        }
        return new Batch(events, ChangePosition.startOf(lastRevision + 1), /* isFragment= */ false);
    }

    /** Returns the store's latest change if it is the only one in these revisions, as for a watch that keeps up. */
    private @Nullable KeyValue onlyChangeSince(ChangePosition from, long lastRevision) {
        KeyValue latest = view.summary.latestChange;
        return latest != null
                        && latest.modRevision() == lastRevision
                        && from.equals(ChangePosition.startOf(lastRevision))
                ? latest
                : null;
    }

    /** Returns the position of the range's next change if the key index finds it cheaply, otherwise {@code from}. */
    private ChangePosition skipQuiet(ChangePosition from, long lastRevision) {
        if (from.index() != 0 || lastRevision - from.revision() < SKIP_THRESHOLD_REVISIONS) {
            return from;
        }
        ChangePosition before = ChangePosition.endOf(from.revision() - 1);
        ChangePosition first = ChangePosition.endOf(lastRevision);
        EntryCursor changed = view.versions.changedAfter(request.range(), before.revision());
        int keys = 0;
        for (TreeEntry entry = changed.next(); entry != null; entry = changed.next()) {
            ChangePosition next =
                    view.versions.momentAt(StoredVersion.of(entry), before).next();
            if (next == null
                    || ++keys > MAX_SKIP_KEYS
                    || next.revision() - from.revision() < SKIP_THRESHOLD_REVISIONS) {
                return from;
            }
            first = first.isAfter(next) ? next : first;
        }
        return first;
    }

    private Event event(StoredChange change) {
        KeyValue current = view.versions.resultOf(change);
        // A key that a transaction deletes and puts again existed before the revision, but not before the put.
        boolean isCreation = !change.isDelete() && current.createRevision() == current.modRevision();
        KeyValue previous = request.previous() && !isCreation ? previous(change) : null;
        return change.isDelete() ? new Event.Delete(current, previous) : new Event.Put(current, previous);
    }

    /** Returns the key as it was before the change's revision; null if it was absent or that revision is compacted. */
    private @Nullable KeyValue previous(StoredChange change) {
        long revision = change.position().revision() - 1;
        if (revision < view.summary.compactedRevision || change.previous() == null) {
            return null;
        }
        StoredVersion version = view.versions
                .momentAt(change.previous(), ChangePosition.endOf(revision))
                .version();
        return version == null || version.isTombstone() ? null : view.versions.load(change.key(), version);
    }

    private static long size(@Nullable KeyValue kv) {
        return kv == null ? 0 : (long) kv.key().size() + kv.value().size();
    }
}
