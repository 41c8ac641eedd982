package io.headgate.cache.disk;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.policy.StoredHead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A response, or the marker that lists the {@code Vary} names of a primary key. A marker has neither head nor body.
 *
 * @param url the {@code CacheUrl} of the key
 * @param purgeSequence the sequence of the purge log from before the fetch
 * @param body complete, so that its length no longer changes
 */
public record DiskEntry(
        CacheKey key,
        String url,
        long purgeSequence,
        List<String> vary,
        @Nullable StoredHead head,
        @Nullable CachedBody body) {
    public DiskEntry {
        vary = List.copyOf(vary);
        if ((head == null) != (body == null)) {
            throw new IllegalArgumentException("an entry has both a head and a body, or neither");
        }
    }

    long bodyBytes() {
        return body == null ? 0 : body.length();
    }

    List<String> tags() {
        return head == null ? List.of() : head.tags();
    }

    void retainBody() {
        if (body != null) {
            body.retain();
        }
    }

    void releaseBody() {
        if (body != null) {
            body.release();
        }
    }
}
