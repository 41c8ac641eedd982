package io.headgate.fleet.config;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.headgate.configuration.objects.ConfigObjectId;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One revision of the shared configuration: its number, author, message and list of objects. Immutable.
 *
 * @param number the predecessor's number plus one; 0 for the empty revision before the first
 * @param id random, because another store, or the same one after it was emptied, reuses the numbers
 * @param time the commit time by the author's clock, in ISO 8601
 * @param author as {@code user@machine}
 * @param message the author's reason; may be empty
 * @param objects the storage location of each object, by {@link ConfigObjectId}
 * @param lastRollback the latest rollback up to this revision, for a node that skips revisions; null if none is known
 */
public record ConfigRevision(
        long number,
        String id,
        String time,
        String author,
        String message,
        SortedMap<String, ObjectRef> objects,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Rollback lastRollback) {
    /** The empty revision that precedes the first commit. */
    public static final ConfigRevision NONE = new ConfigRevision(0, "", "", "", "", new TreeMap<>());

    /** The revision {@code number}, which has the contents of the earlier revision {@code restored}. */
    public record Rollback(long number, long restored) {
        public boolean undoes(long revision) {
            return restored < revision && revision < number;
        }
    }

    /**
     * A reference to a stored object.
     *
     * @param changed the revision that last changed the object
     * @param batch the batch in which it was written
     */
    public record ObjectRef(long changed, String batch) {}

    public ConfigRevision {
        objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
    }

    /** Creates a revision without a known rollback. */
    public ConfigRevision(
            long number, String id, String time, String author, String message, SortedMap<String, ObjectRef> objects) {
        this(number, id, time, author, message, objects, /* lastRollback= */ null);
    }

    /** Returns the value of the store's head key while this is the latest revision. */
    public String head() {
        return number + " " + id;
    }

    /** Returns the default message of a rollback to revision {@code number}. */
    public static String rollbackMessage(long number) {
        return "rollback to revision " + number;
    }

    /** Returns the ids of all objects. */
    public Set<ConfigObjectId> ids() {
        Set<ConfigObjectId> ids = new HashSet<>();
        objects.keySet().forEach(id -> ids.add(ConfigObjectId.parse(id)));
        return ids;
    }

    /** Returns the reference to an object, which must belong to this revision. */
    public ObjectRef kept(ConfigObjectId id) {
        ObjectRef kept = objects.get(id.toString());
        if (kept == null) {
            throw new IllegalArgumentException(id + " (expected: an object of revision " + number + ")");
        }
        return kept;
    }

    /** Returns the sorted ids of the objects that this revision added or modified. */
    public List<String> changed() {
        return objects.entrySet().stream()
                .filter(object -> object.getValue().changed() == number)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the ids of the objects that are in {@code before} but not in this revision. */
    public List<String> removed(ConfigRevision before) {
        return before.objects.keySet().stream()
                .filter(id -> !objects.containsKey(id))
                .toList();
    }
}
