package io.headgate.fleet.sealed;

import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.SealingKeys.Sealed;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An entry as the store and the local copy hold it. A later format must keep these fields, so that this release
 * recognizes it as newer and not as damaged.
 *
 * @param session the session that wrote this value to the store
 * @param commit the commit with which it did
 * @param origin the commit that first wrote the content; earlier than {@code commit} if it was resealed or restored
 * @param secret bound to the entry's key and JSON, so that it cannot be moved to another entry
 */
record SealedEntry(
        int format,
        String session,
        long commit,
        long origin,
        String json,
        @Nullable Sealed secret) {
    static final int FORMAT = 1;

    SealedEntry {
        Objects.requireNonNull(session, "session");
        Objects.requireNonNull(json, "json");
    }

    /** Seals new content, which gets its session and commits from {@link #writtenBy}. */
    static SealedEntry of(String key, Entry entry, SealingKeys keys, String keyId) {
        Sealed secret = entry.secret() == null ? null : keys.seal(keyId, entry.secret(), context(key, entry.json()));
        return new SealedEntry(FORMAT, "", 0, 0, entry.json(), secret);
    }

    /** Returns new content without a secret. */
    static SealedEntry of(String json) {
        return new SealedEntry(FORMAT, "", 0, 0, json, null);
    }

    SealedEntry writtenBy(String writer, long number) {
        return new SealedEntry(format, writer, number, origin == 0 ? number : origin, json, secret);
    }

    /** Returns the same content under another key; empty if it cannot be unsealed. */
    Optional<SealedEntry> resealed(String key, SealingKeys keys, String keyId) {
        return unseal(key, keys)
                .map(entry -> of(key, entry, keys, keyId))
                .map(fresh -> new SealedEntry(format, session, commit, origin, json, fresh.secret));
    }

    /** Returns the content; empty if its format is newer, its key is missing or it is damaged. */
    Optional<Entry> unseal(String key, @Nullable SealingKeys keys) {
        if (format > FORMAT) {
            return Optional.empty();
        }
        if (secret == null) {
            return Optional.of(new Entry(json, null));
        }
        return keys == null
                ? Optional.empty()
                : keys.unseal(secret, context(key, json)).map(unsealed -> new Entry(json, unsealed));
    }

    boolean isNewerThan(SealedEntry other) {
        return origin != other.origin ? origin > other.origin : commit > other.commit;
    }

    boolean hasSameContentAs(SealedEntry other) {
        return origin == other.origin && json.equals(other.json);
    }

    private static String context(String key, String json) {
        return key + "\0" + json;
    }
}
