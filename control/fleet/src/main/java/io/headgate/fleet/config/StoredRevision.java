package io.headgate.fleet.config;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.headgate.base.Json;
import io.headgate.fleet.config.ConfigRevision.ObjectRef;
import io.headgate.store.Bytes;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A configuration revision in its stored form: a full list of objects, or a delta. Immutable. */
sealed interface StoredRevision {
    /** The newest storage layout. */
    int LAYOUT = 2;

    /** The empty revision that precedes the first commit. */
    StoredRevision NONE = new Whole(ConfigRevision.NONE);

    long number();

    String id();

    String time();

    /** Returns the latest revision, up to this one, that has a full object list; 0 for the empty revision. */
    long base();

    /** Returns the total size of the deltas since {@link #base}, measured in list entries. */
    long weight();

    /** Returns the value that is stored under the revision's key. */
    Bytes text();

    /**
     * Parses the result of {@link #text}.
     *
     * @throws RuntimeException if the value is malformed or has an unknown layout
     */
    static StoredRevision read(Bytes key, Bytes text) {
        if (!text.startsWith(Changed.PREFIX)) {
            return new Whole(ConfigStoreKeys.parse(key, text, ConfigRevision.class));
        }
        Changed changed = ConfigStoreKeys.parse(key, text, Changed.class);
        if (changed.layout != LAYOUT) {
            throw new IllegalStateException("revision " + changed.number + " of the configuration has layout "
                    + changed.layout + " (expected: " + LAYOUT + "). Upgrade to a newer release of Headgate.");
        }
        return changed;
    }

    /** The first layout: the revision's metadata and its full object list. Every release reads it. */
    record Whole(ConfigRevision revision) implements StoredRevision {
        @Override
        public long number() {
            return revision.number();
        }

        @Override
        public String id() {
            return revision.id();
        }

        @Override
        public String time() {
            return revision.time();
        }

        @Override
        public long base() {
            return revision.number();
        }

        @Override
        public long weight() {
            return 0;
        }

        @Override
        public Bytes text() {
            return Bytes.of(Json.line(revision));
        }
    }

    /**
     * The second layout: a delta, whose size does not depend on the number of unchanged objects.
     *
     * @param layout the first JSON field, which distinguishes the two layouts
     * @param words an upgrade hint in the field where the first layout has the number, so that an older release quotes
     *     it in its parse error
     * @param parts the number of parts of the full object list; 0 unless the revision is its own {@code base}
     * @param before the {@link #id} of the predecessor
     * @param changes the changed objects, with a null value for a removal; null if the delta is too large, in which
     *     case the revision has a full list
     */
    record Changed(
            int layout,
            @JsonProperty("number") String words,
            @JsonProperty("revision") long number,
            String id,
            String time,
            String author,
            String message,
            long base,
            int parts,
            long weight,
            String before,
            @Nullable SortedMap<String, @Nullable ObjectRef> changes,
            @JsonInclude(JsonInclude.Include.NON_NULL) ConfigRevision.@Nullable Rollback lastRollback)
            implements StoredRevision {
        private static final Bytes PREFIX = Bytes.of("{\"layout\":");
        private static final String UPGRADE_HINT = "this configuration takes a newer release of headgate";

        public Changed {
            changes = changes == null ? null : Collections.unmodifiableSortedMap(new TreeMap<>(changes));
        }

        /** Returns the stored form of {@code revision}. */
        static Changed of(
                ConfigRevision revision,
                long base,
                int parts,
                long weight,
                String before,
                @Nullable SortedMap<String, @Nullable ObjectRef> changes) {
            return new Changed(
                    LAYOUT,
                    UPGRADE_HINT,
                    revision.number(),
                    revision.id(),
                    revision.time(),
                    revision.author(),
                    revision.message(),
                    base,
                    parts,
                    weight,
                    before,
                    changes,
                    revision.lastRollback());
        }

        @Override
        public Bytes text() {
            return Bytes.of(Json.line(this));
        }

        /** The revision, given all its objects. */
        ConfigRevision with(SortedMap<String, ObjectRef> all) {
            return new ConfigRevision(number, id, time, author, message, all, lastRollback);
        }
    }
}
