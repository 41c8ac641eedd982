package io.headgate.cache.policy;

import io.headgate.proxy.message.HeaderEdits;

/** The decision whether a response is stored. */
public sealed interface Admission {
    /**
     * The response may be stored.
     *
     * @param unshared adds the headers that only the fetching client gets
     */
    record Store(StoredHead head, HeaderEdits unshared) implements Admission {}

    record Reject(NotStoredReason reason) implements Admission {}
}
