package io.headgate.store;

import io.headgate.store.auth.AuthState;
import java.io.IOException;

/**
 * Receives the contents of a backup from {@link BackupScanner#scan}, in the order of these methods; changes and empty
 * revisions are interleaved. The backup is known to be intact only when {@code scan} returns.
 */
public interface BackupVisitor {
    /** Ignores everything, so that a scan only verifies the backup. */
    BackupVisitor NONE = new BackupVisitor() {};

    /**
     * Receives the range of readable revisions.
     *
     * @param compactedRevision the oldest one; -1 if the store was never compacted
     */
    default void begin(long revision, long compactedRevision) throws IOException {}

    /** Receives a lease and the TTL with which it was granted. */
    default void lease(long id, long ttlSeconds) throws IOException {}

    /** Receives a key that existed at the compacted revision and was last changed before it, in key order. */
    default void base(KeyValue version) throws IOException {}

    /**
     * Receives a change of the compacted revision or a later one, in the order in which the changes were applied.
     *
     * @param version a delete if {@link KeyValue#version} is 0
     */
    default void change(KeyValue version) throws IOException {}

    /** Receives a revision without changes: the compacted one or a later one, and never revision 1. */
    default void emptyRevision(long revision) throws IOException {}

    /** Receives the users and roles, and whether authentication is enabled. */
    default void auth(AuthState state) throws IOException {}
}
