package io.headgate.fleet.config;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.fleet.carry.CarriedFileNames;
import io.headgate.fleet.config.ConfigRepository.Difference;
import io.headgate.fleet.config.ConfigRevision.ObjectRef;
import io.headgate.store.Bytes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A new revision of the shared configuration, based on the latest one and not yet committed.
 *
 * @param changes the changed objects by id; a null value marks a removal
 * @param values the texts of the new objects, by store key
 */
record RevisionDraft(
        ConfigRevision revision, SortedMap<String, @Nullable ObjectRef> changes, Map<Bytes, Bytes> values) {
    /**
     * Creates the draft that follows {@code current}.
     *
     * @param id the {@link ConfigRevision#id} of the new revision
     * @param restores the revision that it rolls back to; null for another change
     * @throws ConfigRejectedException if an object is too large
     */
    static RevisionDraft of(
            ConfigRevision current,
            String id,
            Difference difference,
            String time,
            String author,
            String message,
            @Nullable Long restores) {
        long number = current.number() + 1;
        SortedMap<String, @Nullable ObjectRef> changes = new TreeMap<>();
        Map<Bytes, Bytes> values = new TreeMap<>();
        difference.removed().forEach(object -> changes.put(object.toString(), null));
        difference.written().forEach((object, text) -> {
            String batch = CarriedFileNames.isFile(object) ? ConfigStoreKeys.fileBatch(id) : id;
            changes.put(object.toString(), new ObjectRef(number, batch));
            values.put(ConfigStoreKeys.object(batch, object.toString()), sized(object.toString(), Bytes.of(text)));
        });
        SortedMap<String, ObjectRef> objects = RevisionReader.changed(current.objects(), changes);
        ConfigRevision.Rollback rollback =
                restores == null ? current.lastRollback() : new ConfigRevision.Rollback(number, restores);
        return new RevisionDraft(
                new ConfigRevision(number, id, time, author, message, objects, rollback), changes, values);
    }

    /** Returns the value, or rejects it if it is too large for the store. */
    static Bytes sized(String what, Bytes value) {
        if (value.size() > RevisionLimits.MAX_VALUE_BYTES) {
            throw new ConfigRejectedException(List.of(what + " is too large: " + value.size()
                    + " bytes (expected: at most " + RevisionLimits.MAX_VALUE_BYTES + " as JSON)"));
        }
        return value;
    }
}
